/* The client's entry point for browsers. `npm run build` bundles it into dist/client/concordat-client.mjs. */
export * from './browser';
export * from './client-exports';
export { connect, type BrowserConnectOptions } from './swarm/connect-browser';
