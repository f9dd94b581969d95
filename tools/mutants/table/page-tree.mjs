import { patch, test } from './build.mjs';

/** Mutants of the page tree, the Merkle tree that stores the shared state. */
export const PAGE_TREE = [
  {
    name: 'page-of-a-proof-believed',
    section: '9',
    rule: 'Each page in a proof must have the digest that its parent page lists for the key.',
    patches: [patch('page-tree/proof', 'pageDigest(hash, page) !== wanted', 'false')],
    killers: [test('page-tree/page-tree', 'is rejected with an outdated leaf')],
  },
  {
    name: 'loaded-page-believed',
    section: '9',
    rule: 'A page is loaded only if its content matches its digest.',
    patches: [patch('page-tree/version', 'pageDigest(hash, bytes) !== digest', 'false')],
    killers: [test('page-tree/page-tree', 'fails to load if a page is missing or corrupted')],
  },
  {
    name: 'version-written-over',
    section: '9',
    rule: 'A change copies the pages of a committed version instead of modifying them.',
    patches: [patch('page-tree/page-tree', '[...children], starts', 'children, starts')],
    killers: [
      test('page-tree/page-tree', 'matches a Map, keeps valid page sizes, and leaves earlier versions unchanged'),
    ],
  },
  {
    name: 'returned-value-written-over',
    section: '9',
    rule: 'A later write does not change a value that the tree has returned.',
    patches: [patch('page-tree/node', 'value?.slice()', 'value')],
    killers: [test('page-tree/page-tree', 'does not change a returned key or value when it is written to again')],
  },
  {
    name: 'listed-entry-written-over',
    section: '9',
    rule: 'A later write does not change an entry that the tree has listed.',
    patches: [patch('page-tree/node', '[key.slice(), value.slice()]', '[key, value]')],
    killers: [test('page-tree/page-tree', 'does not change a returned key or value when it is written to again')],
  },
  {
    name: 'iteration-continues-after-write',
    section: '9',
    rule: 'An iteration fails after a write, because its result would depend on when the tree was committed.',
    patches: [patch('page-tree/page-tree', 'this.writes++;', '')],
    killers: [test('page-tree/page-tree', 'refuses to continue an iteration after a write (committed: false)')],
  },
  {
    name: 'version-keeps-draft',
    section: '9',
    rule: 'A committed leaf is not edited in place.',
    patches: [patch('page-tree/page-tree', 'this.drafts.finish();', '')],
    killers: [
      test('page-tree/page-tree', 'matches a Map, keeps valid page sizes, and leaves earlier versions unchanged'),
    ],
  },
  {
    name: 'changed-child-keeps-digest',
    section: '9',
    rule: 'A commit writes the new digest of each changed child into its parent.',
    patches: [patch('page-tree/page-tree', 'markStale(own.bytes, starts, index);', '')],
    killers: [test('page-tree/page-tree', 'has the same root hash however often it is saved and reloaded')],
  },
  {
    name: 'shape-follows-commits',
    section: '9',
    rule: 'The shape of the tree does not depend on when it was committed.',
    patches: [
      patch(
        'page-tree/page-tree',
        'const bytesBefore = child.bytes.length;',
        'const bytesBefore = child.digest === undefined ? child.bytes.length : 0;',
      ),
    ],
    killers: [test('page-tree/page-tree', 'has the same root hash however often it is saved and reloaded')],
  },
  {
    name: 'small-leaf-treated-as-large',
    section: '9',
    rule: 'Adding a key beside a large value gives the same pages as splitting their common leaf.',
    patches: [patch('page-tree/balance', '|| bytes.length <= PAGE_BYTES)', '|| bytes.length <= PAGE_BYTES_MIN)')],
    killers: [
      test(
        'page-tree/page-tree',
        'has the same root hash as in release 0.3.0 after puts and deletes of values around the page size',
      ),
    ],
  },
];
