// Everything that a program can import from `@concordat/client` in Node.js. In the packed types, each value that
// index.ts does not export is deprecated (scripts/packages/entry-files.mjs).
export * from './index';
export * from './verify';
export * from './released-internals';
export * from './deprecated/client';
export * from './deprecated/node';
export * from './deprecated/verifier';
