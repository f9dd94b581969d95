export { testApp } from './test-app';
export type { TestApp, TestAppOptions, TestRun } from './types';
