const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');
const { OpenHandles } = require('./open-handles.cjs');
const { enterSurroundings } = require('./surroundings.cjs');
require('./close-default-ports.cjs');

/**
 * Jest's Node.js environment, with an ordinary global object in each sandbox. Jest's own global object is a proxy,
 * which makes every use of a global such as `Math` or `Uint8Array` slow.
 */
class PlainEnvironment extends TestEnvironment {
  constructor(config, context) {
    // Jest has no option for the kind of context that it creates.
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
  }
}

/**
 * Isolates a suite from the user's directories, variables and swarm. It fails a suite that leaves a process, socket or
 * timer open.
 */
module.exports = class extends PlainEnvironment {
  #surroundings;
  #openHandles;
  /** @type {boolean} */
  #reportsLeaks;
  #keepsDirectories = false;

  constructor(config, context) {
    // The sandbox copies `process.env` when it is created.
    const surroundings = enterSurroundings();
    super(config, context);
    this.#surroundings = surroundings;
    this.#openHandles = new OpenHandles();
    if (config.globalConfig.detectOpenHandles) this.#openHandles.traceTimers();
    this.#reportsLeaks = config.projectConfig.testEnvironmentOptions.reportsLeaks ?? true;
    this.global.userEnvironment = surroundings.userEnvironment;
    // This lets a test simulate another system with `jest.replaceProperty`.
    Object.defineProperty(this.global.process, 'platform', { writable: true });
  }

  /** Lets everything that is open now, and the suite's directories, outlive the suite. */
  keepForLaterSuites() {
    this.#openHandles.accept();
    this.#keepsDirectories = true;
  }

  /** @param {{ name: string }} event @param {{ unhandledErrors: Error[] }} state */
  async handleTestEvent({ name }, { unhandledErrors }) {
    if (name !== 'run_finish' || !this.#reportsLeaks) return;
    const leaks = await this.#openHandles.leaks();
    if (leaks.length === 0) return;
    const message = ['The suite left these open. Close them in the test or in a hook.', ...leaks].join('\n- ');
    unhandledErrors.push(Object.assign(new Error(message), { stack: '' }));
  }

  async teardown() {
    this.#openHandles.release();
    this.#surroundings.leave();
    await super.teardown();
    if (this.#keepsDirectories) process.once('exit', this.#surroundings.remove);
    else this.#surroundings.remove();
  }
};
