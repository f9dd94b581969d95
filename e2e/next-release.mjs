// `node e2e/next-release.mjs` builds a simulated future release of consensus-node into dist/apps/consensus-node-next.
// That build supports the next protocol version, and differs only in the constant PROTOCOL_VERSION.
import { buildPatchedMember } from './patched-member.mjs';

await buildPatchedMember(
  'next',
  'libs/core/protocol/src/protocol-version.ts',
  /(?<=export const PROTOCOL_VERSION = )\d+/,
  (version) => String(Number(version) + 1),
);
