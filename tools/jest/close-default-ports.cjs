// Closes the ports of a user's swarm to this process: a connection is refused, and a server finds the port in use. Jest
// loads this file, and so does every Node.js process that inherits NODE_OPTIONS from a test.
const { Server, Socket } = require('node:net');

/** The ports of the broker, the members and the guards of a swarm that `concordat up` starts without options. */
const DEFAULT_PORTS = [4222, 8002, 8003, 8004, 8005, 8100, 8101, 8102, 8103];

/**
 * Returns the port in the first argument of `connect` or `listen`. Node.js itself passes an array of the arguments.
 *
 * @param {any} target @returns {number}
 */
const portIn = (target) =>
  Array.isArray(target) ? portIn(target[0]) : Number(typeof target === 'object' ? target?.port : target);

/** @param {string} code @param {number} port */
const errorOf = (code, port) =>
  Object.assign(new Error(`${code}: tests cannot use port ${port}, where a user's swarm may run`), { code, port });

const { connect } = Socket.prototype;
Socket.prototype.connect = function (...args) {
  const port = portIn(args[0]);
  if (!DEFAULT_PORTS.includes(port)) return connect.apply(this, args);
  // While a socket is connecting, it buffers writes instead of failing them.
  this.connecting = true;
  setTimeout(() => this.destroy(errorOf('ECONNREFUSED', port)));
  return this;
};

const { listen } = Server.prototype;
Server.prototype.listen = function (...args) {
  const port = portIn(args[0]);
  if (!DEFAULT_PORTS.includes(port)) return listen.apply(this, args);
  process.nextTick(() => this.emit('error', errorOf('EADDRINUSE', port)));
  return this;
};
