const { readFileSync } = require('node:fs');

/** Linux reports CPU time in ticks of 10 ms. */
const TICK_MS = 10;

/** Returns the CPU time of this process. On Linux, it includes all descendants that have exited and were waited for. */
function cpuMs() {
  const { user, system } = process.cpuUsage();
  const ownMs = (user + system) / 1000;
  if (process.platform !== 'linux') return ownMs;
  const stat = readFileSync('/proc/self/stat', 'utf8');
  // Fields 16 and 17 are cutime and cstime (see proc(5)). Field 2, the program's name, may contain spaces.
  const fromThird = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return ownMs + (Number(fromThird[13]) + Number(fromThird[14])) * TICK_MS;
}

/**
 * Returns a function that reports the wall and CPU time since this call.
 *
 * @returns {() => { wallMs: number, cpuMs: number }}
 */
function startStopwatch() {
  const wallFromMs = performance.now();
  const cpuFromMs = cpuMs();
  return () => ({ wallMs: Math.round(performance.now() - wallFromMs), cpuMs: Math.round(cpuMs() - cpuFromMs) });
}

module.exports = { startStopwatch };
