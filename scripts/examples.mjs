import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { ROOT, ensureBuilt, ensureDependencies, ensureNode, ensurePython, withSetupErrors } from './ensure.mjs';

const protocol = (name) => join(ROOT, 'libs/core/protocol/golden', `${name}.json`);
const client = (name) => join(ROOT, 'libs/sdk/client/golden', `${name}.json`);

const PYTHON = ensurePython();
const FAST = [protocol('genesis'), client('decision-fast'), client('epochs-fast')];

/**
 * The reference (golden) certificates that contain a list of individual signatures. Each entry has the files needed to
 * verify the certificate, and the expected output.
 */
const LISTED = [
  { files: [protocol('genesis'), client('decision')], said: /:8, sequence 9 of epoch 0: "c"$/ },
  {
    files: [protocol('genesis'), client('decision-epoch-1'), client('epochs')],
    said: /:8, sequence 33 of epoch 1: "c"$/,
  },
  { files: [protocol('genesis-hotstuff'), client('decision-hotstuff')], said: /:8, sequence 9 of epoch 0: "c"$/ },
  { files: FAST, said: /:8, sequence 33 of epoch 1: "c"$/ },
  {
    files: [protocol('genesis'), client('decision-operators'), client('epochs-operators')],
    said: /:8, sequence 161 of epoch 5: "c"$/,
  },
];
const SUMMED = [
  { files: [protocol('genesis-aggregate'), client('decision-aggregate')], said: /:8, sequence 1 of epoch 0: "c"$/ },
  {
    files: [protocol('genesis'), client('decision-compact'), client('epochs'), client('swarm-key')],
    said: /:8, sequence 33 of epoch 1: "c"$/,
  },
];

/**
 * The example command for each language, with the certificates that it can verify. `version` is the argument used to
 * check that the language is installed.
 */
const EXAMPLES = [
  {
    command: process.execPath,
    version: '--version',
    args: ['docs/examples/verify_decision.mjs'],
    runs: [...LISTED, ...SUMMED],
  },
  { command: PYTHON, version: '--version', args: ['docs/examples/verify_decision.py'], runs: LISTED },
  {
    command: PYTHON,
    version: '--version',
    args: ['docs/examples/verify_golden.py'],
    runs: [{ files: [], said: /all hold$/ }],
  },
  { command: 'go', version: 'version', args: ['run', 'docs/examples/verify_decision.go'], runs: LISTED },
];

function run(command, args) {
  const { status, stdout } = spawnSync(command, args, { cwd: ROOT, encoding: 'utf8' });
  return { holds: status === 0, text: (stdout ?? '').trim() };
}

/** Writes a copy of a certificate with one character of its last signature changed. */
function changed(file, folder) {
  const text = readFileSync(file, 'utf8');
  const end = text.indexOf('\n  "signatures"');
  const at = text.lastIndexOf('"signature": "', end) + 40;
  const path = join(folder, 'changed.json');
  writeFileSync(path, `${text.slice(0, at)}${text[at] === 'A' ? 'B' : 'A'}${text.slice(at + 1)}`);
  return path;
}

/** Writes a copy of a file as Windows tools save it: in UTF-16, with carriage returns and four-space indentation. */
function saved(file, folder) {
  const text = JSON.stringify(JSON.parse(readFileSync(file, 'utf8')), null, 4).replaceAll('\n', '\r\n');
  const path = join(folder, `saved-${basename(file)}`);
  writeFileSync(path, Buffer.from(`\ufeff${text}`, 'utf16le'));
  return path;
}

/**
 * Writes a copy of a JSON file in which one field appears twice. Some parsers use the first value and others the last.
 */
function ambiguous(file, folder) {
  const path = join(folder, 'ambiguous.json');
  writeFileSync(path, readFileSync(file, 'utf8').replace(/"sequence": /, '"sequence": 1, $&'));
  return path;
}

/** Checks that an example accepts a re-encoded certificate and rejects an ambiguous one. Returns the failures. */
function encodingFailures({ command, args, runs: [{ files, said }] }, folder) {
  const [trusted, certificate] = files;
  if (certificate === undefined) return [];
  const same = run(command, [...args, ...files.map((file) => saved(file, folder))]);
  const twofold = run(command, [...args, trusted, ambiguous(certificate, folder)]);
  return [
    ...(same.holds && said.test(same.text) ? [] : [`rejects files saved in Windows format: ${same.text}`]),
    ...(twofold.holds ? ['accepts a certificate with a duplicate key'] : []),
  ];
}

/**
 * Checks that an example rejects a fast-path certificate that has PREPAREs from only a quorum instead of all members.
 * Returns the failures.
 */
function fastPathFailures({ command, args, runs }, folder) {
  if (!runs.some(({ files }) => files === FAST)) return [];
  const [trusted, certificate, chain] = FAST;
  const { fields } = JSON.parse(readFileSync(certificate, 'utf8'));
  const path = join(folder, 'quorum.json');
  writeFileSync(path, JSON.stringify({ ...fields, prepares: fields.prepares.slice(1) }));
  return run(command, [...args, trusted, path, chain]).holds
    ? ["accepts a fast-path certificate without one member's PREPARE"]
    : [];
}

/**
 * Checks that an example accepts each certificate, and rejects it after one character is changed. Returns the failures.
 */
function certificateFailures({ command, args, runs }, folder) {
  return runs.flatMap(({ files, said }) => {
    const honest = run(command, [...args, ...files]);
    const failures = honest.holds && said.test(honest.text) ? [] : [`fails: ${files.join(' ')} ${honest.text}`];
    const [trusted, certificate, ...others] = files;
    if (certificate === undefined) return failures;
    const forged = run(command, [...args, trusted, changed(certificate, folder), ...others]);
    return forged.holds ? [...failures, `accepts ${certificate} with a changed character`] : failures;
  });
}

/**
 * Runs all checks for one example, and returns true if they pass. Skips the example with a notice if its language is
 * not installed.
 */
function holds(example, folder) {
  const { command, version, args, runs } = example;
  const name = args.at(-1);
  if (spawnSync(command, [version]).status !== 0) {
    console.log(`${name}: skipped, ${command} is not installed`);
    return true;
  }
  const failures = [certificateFailures, encodingFailures, fastPathFailures].flatMap((check) => check(example, folder));
  console.log([`${name}: ${runs.length} run, ${failures.length} wrong`, ...failures].join('\n  '));
  return failures.length === 0;
}

/** `node scripts/examples.mjs` tests the documentation's examples in the languages that are installed. */
await withSetupErrors(() => {
  ensureNode();
  ensureDependencies();
  ensureBuilt();
  const folder = mkdtempSync(join(tmpdir(), 'concordat-examples-'));
  try {
    const held = EXAMPLES.map((example) => holds(example, folder));
    if (!held.every(Boolean)) process.exitCode = 1;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
