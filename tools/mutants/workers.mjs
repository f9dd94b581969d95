import { fork } from 'node:child_process';
import { clearTimeout, setTimeout } from 'node:timers';
import { ROOT } from './bundle.mjs';

/** @import { ChildProcess } from 'node:child_process' */

/**
 * The time limit of a request. A mutant that causes an endless loop reaches it, and is reported as broken instead of
 * killed. It is long, because the mutants may run at the lowest priority on a busy machine.
 */
const TIMEOUT_MS = 1_800_000;
/** A process is replaced after this many requests, because it keeps the code of each mutant. */
const REQUESTS_MAX = 100;
/** A large young generation saves garbage collections. Parallel collection is off, because all cores are busy. */
const NODE_FLAGS = ['--max-semi-space-size=64', '--min-semi-space-size=32', '--single-threaded-gc'];

/** @typedef {{ readonly child: ChildProcess, requests: number }} Worker */

/**
 * Reusable processes of one script, each of which answers a message with one response. A response with a `fault` means
 * that the request could not be completed.
 *
 * @template {object} Response
 */
export class Workers {
  /** @type {Worker[]} */
  #idle = [];
  #script;
  #args;

  /** @param {string} script @param {readonly string[]} args */
  constructor(script, ...args) {
    this.#script = script;
    this.#args = args;
  }

  /** @param {object} request @returns {Promise<Response | { readonly fault: string }>} */
  async run(request) {
    const used = this.#idle.pop();
    if (used?.child.connected) {
      const response = await this.#send(used, request);
      // An earlier mutant's failed test can leave work behind, whose error ends the process or fails this suite.
      if (!('fault' in response)) return response;
    }
    const child = fork(this.#script, this.#args, {
      cwd: ROOT,
      execArgv: NODE_FLAGS,
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    return this.#send({ child, requests: 0 }, request);
  }

  /** Kills the idle processes. */
  end() {
    for (const { child } of this.#idle.splice(0)) child.kill('SIGKILL');
  }

  /** @param {Worker} worker @param {object} request @returns {Promise<Response | { readonly fault: string }>} */
  #send(worker, request) {
    const { child } = worker;
    return new Promise((done) => {
      const end = (/** @type {Response | { readonly fault: string }} */ response) => {
        clearTimeout(timer);
        child.removeAllListeners();
        if ('fault' in response || ++worker.requests >= REQUESTS_MAX) child.kill('SIGKILL');
        else this.#idle.push(worker);
        done(response);
      };
      const timer = setTimeout(() => end({ fault: `timed out after ${TIMEOUT_MS} ms` }), TIMEOUT_MS);
      child.once('message', (message) => end(/** @type {Response} */ (message)));
      child.once('error', (error) => end({ fault: String(error) }));
      child.once('exit', (code, signal) => end({ fault: `the process exited with ${signal ?? `code ${code}`}` }));
      child.send(request);
    });
  }
}
