// Preload with `node --require`. When a process exits, this file appends a line to the file LOADED_CODE: the process's
// first argument, the bundled files that it loaded, and whether it loaded Node's `fetch`.
const { appendFileSync } = require('node:fs');
const { dirname } = require('node:path');

if (require('node:worker_threads').isMainThread)
  process.on('exit', () => {
    const chunks = Object.keys(require.cache).filter((file) => dirname(file) === dirname(process.argv[1]));
    const hasFetch = process.moduleLoadList.some((name) => name.includes('undici'));
    appendFileSync(process.env.LOADED_CODE, `${JSON.stringify({ command: process.argv[2], chunks, hasFetch })}\n`);
  });
