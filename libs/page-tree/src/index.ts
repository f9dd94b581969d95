export { KEY_BYTES_MAX, PAGE_BYTES, TREE_VALUE_BYTES_MAX, type Page } from './page';
export { PageTree } from './page-tree';
export { verifyProof, type ProofVerdict } from './proof';
export { Version } from './version';
