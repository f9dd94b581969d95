/*
 * The entry point of the offline verifiers, which needs no Node.js API. `npm run build` bundles it into
 * dist/verifier/concordat-verifier.mjs.
 */
export * from './portable-verifiers';
