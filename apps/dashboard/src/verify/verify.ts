// The checks that need cryptography. The page loads them when a reader first opens a proof.
export { verify } from './decision';
export { verifyEvidence, verifyLogged } from './log-entry';
