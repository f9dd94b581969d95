// Preloaded into a member. While DATA_DIR has a file `sync-delay`, each sync takes as many milliseconds as it says.
const fs = require('node:fs');
const { join } = require('node:path');

const { fdatasync, fdatasyncSync } = fs;
const file = join(process.env.DATA_DIR, 'sync-delay');
const delayMs = () => (fs.existsSync(file) ? Number(fs.readFileSync(file, 'utf8')) : 0);

fs.fdatasync = (descriptor, done) => void setTimeout(fdatasync, delayMs(), descriptor, done);
fs.fdatasyncSync = (descriptor) => {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs());
  fdatasyncSync(descriptor);
};
