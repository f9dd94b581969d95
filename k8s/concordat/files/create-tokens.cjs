'use strict';
// Creates the Secret with one API token for each role, and with their digests in tokens.json. An existing Secret stays
// as it is. Helm's own random values would be in its output, and would change at each sync of Argo CD.
const { hash, randomBytes } = require('node:crypto');
const { readFileSync } = require('node:fs');

const { ACCOUNT_TOKEN_FILE, KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
/** @type {{ name: string, namespace: string }} */
const metadata = JSON.parse(process.env.SECRET_METADATA);

async function createSecret() {
  const tokens = ['reader', 'proposer', 'operator'].map((role) => [role, randomBytes(32).toString('hex')]);
  const digests = tokens.map(([role, token]) => ({
    name: `generated-${role}`,
    role,
    token_sha256: hash('sha256', token),
  }));
  const stringData = { ...Object.fromEntries(tokens), 'tokens.json': JSON.stringify(digests) };
  const server = `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
  const response = await fetch(`${server}/api/v1/namespaces/${metadata.namespace}/secrets`, {
    method: 'POST',
    headers: {
      authorization: `Bearer ${readFileSync(ACCOUNT_TOKEN_FILE, 'utf8').trim()}`,
      'content-type': 'application/json',
    },
    body: JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata, stringData }),
    signal: AbortSignal.timeout(15_000),
  });
  if (response.status === 201) return 'was created';
  if (response.status === 409) return 'already exists';
  // The body of the response could quote the tokens.
  throw new Error(`Kubernetes responded with ${response.status} ${response.statusText}`);
}

createSecret().then(
  (outcome) => process.stdout.write(`The Secret ${metadata.name} ${outcome}.\n`),
  ({ message, cause }) => {
    const advice = 'To use only your own tokens, set api.tokens and api.generateTokens=false.';
    process.stderr.write(`The Secret ${metadata.name} cannot be created: ${cause?.message ?? message}. ${advice}\n`);
    process.exitCode = 1;
  },
);
