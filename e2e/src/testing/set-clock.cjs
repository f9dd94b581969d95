const { existsSync, readFileSync } = require('node:fs');
const { join } = require('node:path');

// Preloaded into a process to shift its clock. The file CLOCK_FILE, or else CLOCKS_FOLDER/NODE_ID, contains the offset
// in milliseconds.
const { CLOCKS_FOLDER = '', NODE_ID = '', CLOCK_FILE } = process.env;
const file = CLOCK_FILE ?? join(CLOCKS_FOLDER, NODE_ID);
const RealDate = Date;
const realNow = Date.now;

/** Reads the offset on every call, so that a change takes effect immediately. */
const now = () => realNow() + (existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0);

globalThis.Date = class extends RealDate {
  constructor(...given) {
    super(...(given.length === 0 ? [now()] : given));
  }

  static now() {
    return now();
  }
};
