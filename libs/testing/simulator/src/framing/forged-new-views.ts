import type { ContradictoryNewView } from '@concordat/evidence';
import {
  encodePayload,
  NULL_DIGEST,
  payloadDigest,
  ZERO_DIGEST,
  type Hash,
  type NewView,
  type Sequence,
  type Signed,
  type View,
  type ViewChange,
} from '@concordat/protocol';

/** An honest leader's NEW-VIEW, with the material that a Byzantine member can use to forge a proof against it. */
interface NewViewMaterial {
  readonly hash: Hash;
  /** The last sequence before the epoch. */
  readonly base: Sequence;
  readonly newView: Signed<NewView>;
  /** All VIEW-CHANGEs that the NEW-VIEW lists, except the last. */
  readonly parts: readonly Signed<ViewChange>[];
  /** The last listed VIEW-CHANGE. Its sender is treated as Byzantine. */
  readonly last: Signed<ViewChange>;
  /** Signs a different VIEW-CHANGE with the key of the sender of `last`. */
  readonly resign: (message: Signed<ViewChange>) => Uint8Array;
}

/** Recomputes a message's digest from its content, and keeps the old signature. */
const redigested = <M extends Signed<ViewChange | NewView>>(hash: Hash, message: M): M => ({
  ...message,
  digest: payloadDigest(hash, message, encodePayload(message)),
});

/**
 * Adds a fake prepared certificate without signatures to the last VIEW-CHANGE. The VIEW-CHANGEs then require different
 * entries than the NEW-VIEW contains.
 */
function embellished({ newView, parts, last, base }: NewViewMaterial): Signed<ViewChange> {
  const stable = Math.max(base, ...[...parts, last].map((part) => part.stable?.sequence ?? base));
  const sequence = ((newView.entries.at(-1)?.sequence ?? stable) + 1) as Sequence;
  const certificate = { view: 0 as View, sequence, digest: ZERO_DIGEST };
  const prepared = [...last.prepared, { ...certificate, leaderSignature: new Uint8Array(0), signatures: [] }];
  return { ...last, prepared };
}

function resigned(material: NewViewMaterial): Signed<ViewChange> {
  const message = redigested(material.hash, embellished(material));
  return { ...message, signature: material.resign(message) };
}

type Forge = (material: NewViewMaterial) => Pick<ContradictoryNewView, 'newView' | 'viewChanges'>;

/**
 * Forgeries that make an honest leader's NEW-VIEW appear to contradict its VIEW-CHANGEs. The name of each entry
 * describes the forged part.
 */
export const FORGED_NEW_VIEWS: Readonly<Record<string, Forge>> = {
  'a VIEW-CHANGE with another content': (material) => ({
    newView: material.newView,
    viewChanges: [...material.parts, embellished(material)],
  }),
  'a VIEW-CHANGE with another content and digest': (material) => ({
    newView: material.newView,
    viewChanges: [...material.parts, redigested(material.hash, embellished(material))],
  }),
  'another VIEW-CHANGE that its sender signed': (material) => ({
    newView: material.newView,
    viewChanges: [...material.parts, resigned(material)],
  }),
  'a NEW-VIEW that names another VIEW-CHANGE': (material) => {
    const viewChanges = [...material.parts, resigned(material)];
    const named = viewChanges.map(({ sender, digest }) => ({ sender, digest }));
    return { newView: redigested(material.hash, { ...material.newView, viewChanges: named }), viewChanges };
  },
  'a NEW-VIEW with other entries': ({ hash, newView, parts, last, base }) => {
    const [first = { sequence: (base + 1) as Sequence, digest: NULL_DIGEST, signature: new Uint8Array(0) }] =
      newView.entries;
    const digest = first.digest === NULL_DIGEST ? ZERO_DIGEST : NULL_DIGEST;
    return {
      newView: redigested(hash, { ...newView, entries: [{ ...first, digest }] }),
      viewChanges: [...parts, last],
    };
  },
  'a VIEW-CHANGE left out': ({ newView, parts }) => ({ newView, viewChanges: parts }),
};
