'use strict';
// Copies an identity from its Kubernetes Secret into the directory that the app reads. Runs before each start, and
// needs only Node.js.
//
// The apps reject their own key files if anyone else can read them. Mounting a volume can make its files readable by
// their group, so the script resets their permissions.
//
// A member's existing signing key is never overwritten. The member may have rotated the key since the Secret was
// created, and the key must stay with the vote log in the same directory.
const {
  chmodSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} = require('node:fs');
const { join } = require('node:path');

const [from, to] = [process.env.IDENTITY_FROM, process.env.IDENTITY_TO];
const OWNER_ONLY = 0o600;
const KEPT = 'key.json';

const fail = (message) => {
  process.stderr.write(`take-identity: ${message}\n`);
  process.exit(1);
};

function copy(folder, name) {
  const half = join(to, `.${name}.half`);
  rmSync(half, { force: true });
  writeFileSync(half, readFileSync(join(folder, name)), { mode: OWNER_ONLY, flush: true });
  renameSync(half, join(to, name));
}

// After a change of the user id, the files belong to the earlier user, and only an owner can change their permissions.
for (const name of readdirSync(to).filter((each) => !each.endsWith('.half'))) {
  const file = statSync(join(to, name));
  if (!file.isFile()) continue;
  if (file.uid === process.geteuid()) chmodSync(join(to, name), OWNER_ONLY);
  else takeOver(name, file.uid);
}

function takeOver(name, owner) {
  try {
    copy(to, name);
  } catch (error) {
    if (error.code !== 'EACCES') throw error;
    fail(`${name} belongs to user ${owner}: change podSecurityContext.fsGroup together with runAsUser.`);
  }
}

// Skip Kubernetes' internal entries, whose names begin with two dots.
const given = readdirSync(from).filter((name) => !name.startsWith('..'));
const inBoth = (name) => given.includes(name) && existsSync(join(to, name));
const same = (name) => readFileSync(join(from, name)).equals(readFileSync(join(to, name)));

if (inBoth('genesis.json') && !same('genesis.json')) {
  fail(
    'the Secret and the volume contain the genesis files of different swarms, so nothing was changed. Restore the original Secret, or install under another release name.',
  );
}
for (const name of given) {
  if (inBoth(name) && (name === KEPT || same(name))) continue;
  copy(from, name);
}
if (process.env.IDENTITY_HAS_KEY === 'true' && !existsSync(join(to, KEPT))) {
  fail(
    'key.json is missing from both the Secret and the volume. A member that has lost its key must generate a new key and join again with it.',
  );
}
