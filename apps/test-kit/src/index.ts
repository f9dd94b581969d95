// The public API of `@concordat/client/testing`.
export { testApp, type TestApp, type TestAppOptions, type TestRun } from '@concordat/client/test-app';
export { testSwarm } from './test-swarm';
export type { TestClientOptions, TestSwarm } from './types';
