const { ChildProcess } = require('node:child_process');
const { Server, Socket } = require('node:net');
const { setTimeout: sleep } = require('node:timers/promises');

/** The time that sockets and processes get to close after a suite's last hook. */
const CLOSE_WAIT_MS = 5_000;
const POLL_MS = 5;

/**
 * Returns the sockets, servers and processes that keep this process alive. Jest's `--detectOpenHandles` uses async
 * hooks instead, which slow down every promise.
 *
 * @returns {any[]}
 */
const activeHandles = () => process._getActiveHandles().filter(({ fd }) => ![0, 1, 2].includes(fd));

const countTimers = () => process.getActiveResourcesInfo().filter((type) => type === 'Timeout').length;

/** @param {object} handle */
function describe(handle) {
  if (handle instanceof ChildProcess) return `process ${handle.pid}: ${handle.spawnargs.join(' ')}`;
  if (handle instanceof Server) return `a server on ${JSON.stringify(handle.address())}`;
  if (handle instanceof Socket)
    return handle.remotePort ? `a connection from port ${handle.localPort} to port ${handle.remotePort}` : 'a pipe';
  return `a ${handle.constructor.name}`;
}

/** The handles and timers that were opened after this object was created, and that keep the process alive. */
class OpenHandles {
  #earlier = new Set(activeHandles());
  #earlierTimers = countTimers();

  #handles() {
    return activeHandles().filter((handle) => !this.#earlier.has(handle));
  }

  #descriptions() {
    const timers = countTimers() - this.#earlierTimers;
    return [...this.#handles().map(describe), ...(timers > 0 ? [`timers: ${timers}`] : [])];
  }

  /** Waits until all are closed, and otherwise describes the remaining ones. @returns {Promise<string[]>} */
  async leaks() {
    const deadlineMs = performance.now() + CLOSE_WAIT_MS;
    while (this.#descriptions().length > 0 && performance.now() < deadlineMs) await sleep(POLL_MS);
    return this.#descriptions();
  }

  /** Kills the processes, and lets this process exit although the other handles are open. */
  release() {
    for (const handle of this.#handles()) {
      // A listener might restart the process.
      if (handle instanceof ChildProcess) handle.removeAllListeners().kill('SIGKILL');
      else handle.unref?.();
    }
  }
}

module.exports = { OpenHandles };
