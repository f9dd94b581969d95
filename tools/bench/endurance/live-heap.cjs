// Loaded into each Node.js process of an endurance run. Resident memory depends on when V8 collects garbage, so this
// script forces a collection, and writes the size of the remaining objects and buffers to LIVE_HEAP_DIR/PID.
const { renameSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { setInterval } = require('node:timers');
const { setFlagsFromString } = require('node:v8');
const { runInNewContext } = require('node:vm');
const { isMainThread } = require('node:worker_threads');

const INTERVAL_MS = 29_000;

if (isMainThread) {
  setFlagsFromString('--expose-gc');
  // Otherwise `external` would still include the buffers that the collection has just found unreachable.
  setFlagsFromString('--no-concurrent-array-buffer-sweeping');
  const collectGarbage = runInNewContext('gc');
  const file = join(process.env.LIVE_HEAP_DIR, String(process.pid));
  setInterval(() => {
    collectGarbage();
    const { heapUsed, external } = process.memoryUsage();
    writeFileSync(`${file}.new`, String(heapUsed + external));
    renameSync(`${file}.new`, file);
  }, INTERVAL_MS).unref();
}
