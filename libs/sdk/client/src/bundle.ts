// The contents of the bundle for Node.js. The package's entries share it, so that a program has one copy of each class.
export * from './index';
export * from './verify';
// For the test kit. No entry of the package exports it.
export { parseResponse } from './json/value-texts';
