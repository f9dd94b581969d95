// Preloaded by SmallDisk. Simulates a full disk while the logs in DATA_DIR are as large as its file `quota` allows.
const fs = require('node:fs');
const { join } = require('node:path');

const { writeSync, statfsSync } = fs;
const folder = process.env.DATA_DIR;

function freeBytes() {
  if (!fs.existsSync(join(folder, 'quota'))) return 128 << 20;
  let free = Number(fs.readFileSync(join(folder, 'quota'), 'utf8'));
  for (const name of fs.readdirSync(folder)) if (name.endsWith('.log')) free -= fs.statSync(join(folder, name)).size;
  return Math.max(0, free);
}

fs.statfsSync = (path) => ({ ...statfsSync(path), bsize: 1, bavail: freeBytes() });
fs.writeSync = (descriptor, ...rest) => {
  if (descriptor <= 2 || freeBytes() > 0) return writeSync(descriptor, ...rest);
  throw Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
};
