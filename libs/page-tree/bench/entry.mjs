export { nativeHash } from '@concordat/crypto';
export { PageTree, verifyProof, Version } from '../src/index.ts';
