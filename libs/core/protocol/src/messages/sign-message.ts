import { checkpointDigest, type CheckpointContent } from '../certificates/certificates';
import { encodePayload, payloadDigest } from './codec';
import type { Hash } from '../hash';
import type { Digest, Epoch, MemberIndex, Sequence, View } from '../ids';
import type {
  Checkpoint,
  Commit,
  Content,
  ContentOf,
  MessageKind,
  NewViewEntry,
  Signed,
  Statement,
  Vote,
} from './messages';
import type { SharedStatement } from '../certificates/quorum-signatures';

type Unsigned<C> = C extends Content ? Omit<C, 'digest' | 'epoch' | 'sender'> : never;
type Digestible = 'prePrepare' | 'prepare' | 'commit' | 'proposal' | 'vote' | 'timeout';
type Voted = { [K in Digestible]: Unaddressed<ContentOf<K>> }[Digestible];
/** The kinds whose digest is the hash of their payload, and that need no other fields before signing. */
type Plain =
  'viewChange' | 'batch' | 'decided' | 'requests' | 'epochChange' | 'snapshot' | 'chunk' | 'syncInfo' | 'stable';
/** The kinds that carry a replay counter (Spec §10.4). */
type Numbered = 'status' | 'fetch';
type Unnumbered = { [K in Numbered]: Omit<Unsigned<ContentOf<K>>, 'number'> }[Numbered];
type Unaddressed<C> = Omit<C, 'epoch' | 'sender' | 'share'>;

/** A CHECKPOINT before its digest is computed. */
interface CheckpointDraft {
  readonly kind: 'checkpoint';
  readonly sequence: Sequence;
  readonly content: CheckpointContent;
}

/** A NEW-VIEW before the leader has signed its entries. */
type NewViewDraft = Omit<Unsigned<ContentOf<'newView'>>, 'entries'> & {
  readonly entries: readonly Omit<NewViewEntry, 'signature'>[];
};

/**
 * An unsigned message, with only the fields that the consensus engine chooses. The host then calls `signMessage`, which
 * adds the sender, the epoch, the payload digest and the signatures.
 */
export type Draft = Voted | CheckpointDraft | NewViewDraft | Unnumbered | Unsigned<ContentOf<Plain>>;

/** A Draft of one kind. */
export type DraftOf<K extends MessageKind> = Extract<Draft, { kind: K }>;

/** A member's identity and signing functions for one epoch. */
export interface MessageSigner {
  readonly hash: Hash;
  readonly epoch: Epoch;
  readonly sender: MemberIndex;
  readonly sign: (statement: Statement) => Uint8Array;
  /**
   * Returns the replay counter for the next STATUS or FETCH. The counter is higher than any that was used earlier with
   * this signing key. Returns 0 for an observer, which signs nothing.
   */
  readonly nextNumber: () => bigint;
  /**
   * Creates the member's BLS share for a statement. Present if and only if the swarm's certificates are BLS aggregates.
   */
  readonly share?: (statement: SharedStatement) => Uint8Array;
}

/** Completes and signs a draft. Each entry of a NEW-VIEW is first signed as a PRE-PREPARE (Spec §3.4). */
export function signMessage(signer: MessageSigner, draft: Draft): Signed {
  const content = complete(signer, draft);
  return { ...content, signature: signer.sign(content) };
}

function complete(signer: MessageSigner, draft: Draft): Content {
  const { hash, epoch, sender } = signer;
  switch (draft.kind) {
    case 'prePrepare':
    case 'prepare':
    case 'proposal':
    case 'timeout':
      return { ...draft, epoch, sender };
    case 'commit':
    case 'vote':
      return withShare(signer, { ...draft, epoch, sender });
    case 'checkpoint': {
      const digest = checkpointDigest(hash, draft.sequence, draft.content);
      return withShare(signer, { ...draft, epoch, sender, view: 0 as View, digest });
    }
    case 'newView': {
      const entries = draft.entries.map(({ sequence, digest }) => ({
        sequence,
        digest,
        signature: signer.sign({ kind: 'prePrepare', epoch, view: draft.view, sequence, digest, sender }),
      }));
      return withPayloadDigest(hash, { ...draft, entries, epoch, sender });
    }
    case 'status':
    case 'fetch':
      return withPayloadDigest(hash, { ...draft, number: signer.nextNumber(), epoch, sender });
    default:
      return withPayloadDigest(hash, { ...draft, epoch, sender });
  }
}

function withShare<C extends Commit | Vote | Checkpoint>({ share }: MessageSigner, vote: C): C {
  if (share === undefined) return vote;
  const { kind, epoch, view, sequence, digest } = vote;
  return { ...vote, share: share({ kind, epoch, view, sequence, digest }) };
}

type Digested = ContentOf<Plain | Numbered | 'newView'>;
type Undigested = Digested extends infer C ? (C extends Digested ? Omit<C, 'digest'> : never) : never;

function withPayloadDigest(hash: Hash, content: Undigested): Content {
  // The digest is not part of the payload, so this placeholder does not affect the hash.
  const shaped = { ...content, digest: '' as Digest };
  return { ...shaped, digest: payloadDigest(hash, shaped, encodePayload(shaped)) };
}
