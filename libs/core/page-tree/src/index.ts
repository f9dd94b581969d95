export { Assembly } from './assembly';
export { childrenOf } from './branch';
export { compareKey, ENTRY_BYTES_MAX, isLeaf, KEY_BYTES_MAX, PAGE_BYTES, pageDigest, type Page } from './page';
export { PageTree } from './page-tree';
export { verifyProof } from './proof';
export { Version, versionLoader } from './version';
export { lengthOf } from './leaf';
