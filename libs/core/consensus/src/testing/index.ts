export { Safety } from '../hotstuff/safety';
export { createTree, ROOT_REFERENCE } from './blocks';
export { Driver } from './driver';
export {
  envelopeOf,
  stubSigner,
  testCommittee,
  testExecutionVerifier,
  testLedger,
  testSignature,
  weightedCommittee,
  type EnvelopeOptions,
} from './fixtures';
export { LinearDriver, type TestBlock } from './linear-driver';
export { blsKeyOf, tableOf } from './membership';
export { joinEnvelope, nextEpochOf, nodeKey, OPERATOR, systemEnvelope } from './system';
