// `node e2e/faulty-release.mjs` builds consensus-node with a bug into dist/apps/consensus-node-faulty.
// That build throws after it has applied a request that contains the word "poison".
import { buildPatchedMember } from './patched-member.mjs';

await buildPatchedMember(
  'faulty',
  'libs/core/consensus/src/ledger.ts',
  /claimant\.machine\.execute\(ordered\);/,
  (call) => `${call} if (Buffer.from(request.value).includes('poison')) throw new TypeError('planted bug');`,
);
