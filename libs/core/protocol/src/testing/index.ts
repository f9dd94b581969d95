export { alteredEnvelope } from './altered-envelope';
export {
  approvedBy,
  isolateOf,
  joinOf,
  keyOf,
  leaveOf,
  proofAgainst,
  releaseOf,
  rotateOf,
  scoreOf,
  signatureOf,
  SWARM_ID,
  upgradeOf,
  type KeyOptions,
} from './system-requests';
