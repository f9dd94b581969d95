// Counts the Ed25519 signatures that this process creates and verifies. A process that loads this script with
// `--require` writes its counts to SIGNATURE_COUNTS_DIR/PID when it receives SIGUSR2.
const { renameSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const sodium = require('sodium-native');

const counts = { signed: 0, verified: 0 };
const { crypto_sign_detached: sign, crypto_sign_verify_detached: verify } = sodium;
sodium.crypto_sign_detached = (signature, message, key) => {
  counts.signed++;
  return sign(signature, message, key);
};
sodium.crypto_sign_verify_detached = (signature, message, key) => {
  counts.verified++;
  return verify(signature, message, key);
};

const folder = process.env.SIGNATURE_COUNTS_DIR;
if (folder !== undefined)
  process.on('SIGUSR2', () => {
    const file = join(folder, String(process.pid));
    writeFileSync(`${file}.new`, JSON.stringify(counts));
    renameSync(`${file}.new`, file);
  });

module.exports = counts;
