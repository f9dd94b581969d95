import type { ClientSigner } from '@concordat/crypto';
import type { Genesis } from '@concordat/protocol';
import type { EpochPin } from '../epoch-pin';
import type { VerifierPrimitives } from '../verifier';

/** What a client trusts, and who it is. */
export interface Trust {
  readonly genesis: Genesis;
  readonly primitives: VerifierPrimitives;
  /** Nothing that an earlier epoch has signed is accepted. */
  readonly pin?: EpochPin | undefined;
  /** Signs what the client proposes, and its votes. */
  readonly signer: ClientSigner;
  /** Makes a signer with a fresh key, which acts for this client in the shared state. Without it `signer` signs all. */
  readonly createSession?: () => ClientSigner;
  /** Other processes may sign with the key of `signer`, and use its nonces. */
  readonly isKeyShared?: boolean;
}
