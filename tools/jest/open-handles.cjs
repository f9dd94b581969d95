const { createHook } = require('node:async_hooks');
const { ChildProcess } = require('node:child_process');
const { Server, Socket } = require('node:net');
const { setTimeout: sleep } = require('node:timers/promises');

/** The time that handles get to close after a suite's last hook. It is generous, because the machine may be busy. */
const CLOSE_WAIT_MS = 12_000;
const POLL_MS = 5;

/**
 * Returns the sockets, servers and processes that keep this process alive.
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
  /** The traced timers, each with the stack that created it. @type {Map<number, [NodeJS.Timeout, string]>} */
  #timers = new Map();
  #tracer = createHook({
    init: (id, type, _trigger, timer) => type === 'Timeout' && this.#timers.set(id, [timer, new Error().stack]),
    destroy: (id) => this.#timers.delete(id),
  });

  /** Records the origin of each new timer. This is optional, because async hooks slow down every promise. */
  traceTimers() {
    this.#tracer.enable();
  }

  /** Excludes everything that is open now. */
  accept() {
    this.#earlier = new Set(activeHandles());
    this.#earlierTimers = countTimers();
    this.#timers.clear();
  }

  #handles() {
    return activeHandles().filter((handle) => !this.#earlier.has(handle));
  }

  #descriptions() {
    const handles = this.#handles().map(describe);
    const traced = [...this.#timers.values()].filter(([timer]) => timer.hasRef() && !timer._destroyed);
    if (traced.length > 0) return [...handles, ...traced.map(([, stack]) => stack.replace('Error', 'a timer'))];
    const timers = countTimers() - this.#earlierTimers;
    return timers > 0
      ? [...handles, `timers: ${timers}; \`npx jest --detectOpenHandles PATH\` shows their origin`]
      : handles;
  }

  /** Waits until all are closed, and otherwise describes the remaining ones. @returns {Promise<string[]>} */
  async leaks() {
    this.#tracer.disable();
    const deadlineMs = performance.now() + CLOSE_WAIT_MS;
    while (this.#descriptions().length > 0 && performance.now() < deadlineMs) await sleep(POLL_MS);
    return this.#descriptions();
  }

  /** Kills the processes, and lets this process exit although the other handles are open. */
  release() {
    this.#tracer.disable();
    for (const handle of this.#handles()) {
      // A listener might restart the process.
      if (handle instanceof ChildProcess) handle.removeAllListeners().kill('SIGKILL');
      else handle.unref?.();
    }
  }
}

module.exports = { OpenHandles };
