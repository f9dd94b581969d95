// Preloaded into a command, this file takes the place of DNS and of forwarded ports. ROUTED_ADDRESSES maps each origin,
// such as https://node-0:8002, to a port on 127.0.0.1. TLS still verifies the certificate against the original name.
const { Socket } = require('node:net');

const ports = JSON.parse(process.env.ROUTED_ADDRESSES);
const { connect } = Socket.prototype;

Socket.prototype.connect = function (...args) {
  const [options, listener] = args.flat();
  if (options.port === undefined) return connect.apply(this, args);
  const origin = `${this.encrypted ? 'https' : 'http'}://${options.host}:${options.port}`;
  if (!(origin in ports)) throw new Error(`${origin} is not an address of the test's swarm`);
  return connect.call(this, { ...options, host: '127.0.0.1', port: ports[origin] }, listener);
};
