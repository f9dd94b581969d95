export { Assembly } from './assembly';
export { childrenOf } from './branch';
export { compareKey, ENTRY_BYTES_MAX, isLeaf, KEY_BYTES_MAX, PAGE_BYTES, pageDigest, type Page } from './page';
export { PageTree } from './page-tree';
export { verifyProof, type ProofVerdict } from './proof';
export { type ReadPage, Version, versionLoader } from './version';
export { lengthOf } from './leaf';
