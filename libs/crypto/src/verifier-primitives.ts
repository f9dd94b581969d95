import type { SignatureScheme } from '@concordat/protocol';
import { verifyAggregateByKeys } from './bls/aggregates';
import { hasBlst } from './bls/point';
import { verifyPortableAggregate } from './bls/portable';
import { nativeHash } from './hash';
import { signatureSuite, type SignatureSuite } from './signature-suite';

/** What whoever checks certificates takes from this platform: the fastest that it has. */
export interface NativePrimitives {
  readonly hash: typeof nativeHash;
  readonly verifySignature: SignatureSuite['verify'];
  readonly verifyAggregate: typeof verifyAggregateByKeys;
}

/** The primitives for a swarm whose members sign by `scheme`. */
export function verifierPrimitives(scheme: SignatureScheme): NativePrimitives {
  const suite = signatureSuite(scheme);
  return {
    hash: nativeHash,
    verifySignature: (publicKey, message, signature) => suite.verify(publicKey, message, signature),
    // A client may be installed without its optional native packages.
    verifyAggregate: (keys, message, signature) =>
      (hasBlst() ? verifyAggregateByKeys : verifyPortableAggregate)(keys, message, signature),
  };
}
