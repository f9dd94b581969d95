const { Server, Socket } = require('node:net');

/** The ports of the broker, the members and the guards of a swarm that `concordat up` starts without options. */
const DEFAULT_PORTS = [4222, 8002, 8003, 8004, 8005, 8100, 8101, 8102, 8103];

/**
 * Returns the port in the first argument of `connect` or `listen`. Node.js itself passes an array of the arguments.
 *
 * @param {any} target @returns {number}
 */
const portIn = (target) => (Array.isArray(target) ? portIn(target[0]) : Number(target?.port ?? target?.toString?.()));

/**
 * Makes every attempt of this process to connect to one of the ports, or to listen on it, throw an error. The errors
 * are also collected, because the code under test may catch them.
 *
 * @param {readonly number[]} ports
 * @returns {{ errors: readonly Error[], remove: () => void }}
 */
function guardPorts(ports = DEFAULT_PORTS) {
  /** @type {Error[]} */
  const errors = [];
  /** @param {Function} method @param {string} action */
  const guarded = (method, action) =>
    function (...args) {
      const port = portIn(args[0]);
      if (!ports.includes(port)) return method.apply(this, args);
      errors.push(
        new Error(`The suite tried to ${action} port ${port}, which a user's swarm may use. Use a free port.`),
      );
      throw errors.at(-1);
    };
  const { connect } = Socket.prototype;
  const { listen } = Server.prototype;
  Socket.prototype.connect = guarded(connect, 'connect to');
  Server.prototype.listen = guarded(listen, 'listen on');
  return {
    errors,
    remove() {
      Socket.prototype.connect = connect;
      Server.prototype.listen = listen;
    },
  };
}

module.exports = { guardPorts };
