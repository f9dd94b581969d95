import { nativeHash } from '@concordat/crypto';
import { type Evidence } from '@concordat/evidence';
import {
  digest,
  epoch,
  memberIndex,
  NULL_DIGEST,
  signMessage,
  sequence,
  view,
  type ContentOf,
  type DraftOf,
  type MessageKind,
  type PreparedCertificate,
  type Signed,
  type Statement,
} from '@concordat/protocol';
import { evidenceToJson, type EvidenceJson } from '../protection/evidence-format';
import { EpochHistory } from './epoch-history';

export const history = new EpochHistory();
/** The epoch under test. In it, n1 has a rotated key, n4 has not yet joined, and no member is isolated. */
export const OF = 1;
const committee = history.committee(OF);
const { baseSequence } = committee.table;

const sign = (statement: Statement): Uint8Array =>
  history.sign(statement, committee, committee.member(statement.sender)?.publicKey ?? new Uint8Array(0));
const sealed = <K extends MessageKind>(sender: number, draft: DraftOf<K>): Signed<ContentOf<K>> =>
  signMessage(
    { hash: nativeHash, epoch: epoch(OF), sender: memberIndex(sender), sign, nextNumber: () => 1n },
    draft,
  ) as Signed<ContentOf<K>>;
const signed = (kind: MessageKind, sender: number, at: { view: number; sequence: number; says: string }) => {
  const place = { view: view(at.view), sequence: sequence(at.sequence), digest: digest(at.says.repeat(64)) };
  const statement = { kind, epoch: epoch(OF), ...place, sender: memberIndex(sender) };
  return { statement, signature: sign(statement) };
};

export const at = { view: 3, sequence: baseSequence + 5 };
export const equivocation: Evidence = {
  kind: 'equivocation',
  accused: memberIndex(2),
  first: signed('commit', 2, { ...at, says: 'b' }),
  second: signed('commit', 2, { ...at, says: 'a' }),
};

/**
 * Returns evidence that n1, as leader of view 1, sent an invalid NEW-VIEW. The NEW-VIEW assigns the null batch to a
 * sequence, although n3's VIEW-CHANGE reports another batch as prepared at that sequence. That VIEW-CHANGE is also the
 * only one with a stable checkpoint.
 */
export function contradiction(): Evidence {
  const place = { view: view(1), sequence: sequence(0) };
  const { certificate } = history.change(history.committee(2).table);
  const slot = { view: 0, sequence: certificate.sequence + 1, says: 'c' };
  const prepared: PreparedCertificate = {
    view: view(0),
    sequence: sequence(slot.sequence),
    digest: digest('c'.repeat(64)),
    leaderSignature: signed('prePrepare', 0, slot).signature,
    signatures: [1, 2].map((sender) => ({
      sender: memberIndex(sender),
      signature: signed('prepare', sender, slot).signature,
    })),
  };
  const parts = [0, 1, 3].map((sender) =>
    sealed<'viewChange'>(sender, {
      kind: 'viewChange',
      ...place,
      ...(sender === 3 ? { stable: certificate, prepared: [prepared] } : { stable: undefined, prepared: [] }),
    }),
  );
  const newView = sealed<'newView'>(1, {
    kind: 'newView',
    ...place,
    viewChanges: parts.map(({ sender, digest: named }) => ({ sender, digest: named })),
    entries: [{ sequence: sequence(slot.sequence), digest: NULL_DIGEST }],
  });
  return { kind: 'contradictory-new-view', accused: memberIndex(1), newView, viewChanges: parts };
}

export const jsonOf = (evidence: Evidence): EvidenceJson => evidenceToJson(evidence, committee, history.swarmId);
