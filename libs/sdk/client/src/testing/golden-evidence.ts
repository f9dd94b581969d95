import {
  encodeEvidence,
  evidenceId,
  orderedStatements,
  type Evidence,
  type SignedStatement,
} from '@concordat/evidence';
import {
  memberIndex,
  NULL_DIGEST,
  portableHash,
  signMessage,
  sequence,
  statementBytes,
  view,
  type Committee,
  type ContentOf,
  type Digest,
  type DraftOf,
  type MemberIndex,
  type MessageKind,
  type PreparedCertificate,
  type Signed,
  type Statement,
} from '@concordat/protocol';
import { evidenceToJson } from '../protection/evidence-format';

/** The inputs for building the evidence in the golden files. */
export interface GoldenLiars {
  readonly committee: Committee;
  readonly swarmId: Digest;
  /** The digest of a batch that a member has prepared. */
  readonly batch: Digest;
  readonly sign: (sender: MemberIndex, bytes: Uint8Array) => Uint8Array;
}

/** Returns the golden files with evidence of each kind of misbehavior, for an epoch whose first sequence is 33. */
export function goldenEvidence({ committee, swarmId, batch, sign }: GoldenLiars): Readonly<Record<string, unknown>> {
  const { epoch } = committee;
  const bytesOf = (statement: Statement): Uint8Array =>
    statementBytes({ swarmId, tableHash: committee.hash }, statement);
  const signed = (statement: Statement): Uint8Array => sign(statement.sender, bytesOf(statement));
  const statement = (kind: MessageKind, sender: number, at: number, digest: Digest): SignedStatement => {
    const statement = { kind, epoch, view: view(at), sequence: sequence(33), digest, sender: memberIndex(sender) };
    return { statement, signature: signed(statement) };
  };
  const sealed = <K extends MessageKind>(sender: number, draft: DraftOf<K>): Signed<ContentOf<K>> =>
    signMessage(
      { hash: portableHash, epoch, sender: memberIndex(sender), sign: signed, nextNumber: () => 1n },
      draft,
    ) as Signed<ContentOf<K>>;

  const place = { view: view(1), sequence: sequence(0) };
  const prepared: PreparedCertificate = {
    view: view(0),
    sequence: sequence(33),
    digest: batch,
    leaderSignature: statement('prePrepare', 0, 0, batch).signature,
    signatures: [1, 2].map((sender) => ({
      sender: memberIndex(sender),
      signature: statement('prepare', sender, 0, batch).signature,
    })),
  };
  const parts = [0, 1, 2].map((sender) =>
    sealed<'viewChange'>(sender, {
      kind: 'viewChange',
      ...place,
      stable: undefined,
      prepared: sender === 2 ? [prepared] : [],
    }),
  );
  const newView = sealed<'newView'>(1, {
    kind: 'newView',
    ...place,
    viewChanges: parts.map(({ sender, digest }) => ({ sender, digest })),
    entries: [{ sequence: sequence(33), digest: NULL_DIGEST }],
  });

  const golden = (name: string, description: string, evidence: Evidence, statements: readonly Statement[]): unknown => {
    const bytes = encodeEvidence(evidence);
    return {
      name,
      description,
      fields: evidenceToJson(evidence, committee, swarmId),
      hex: bytes.toHex(),
      evidence_id: evidenceId(portableHash, bytes),
      signatures: statements.map((statement) => ({
        signer: `n${String(statement.sender)}`,
        what: statement.kind,
        signing_bytes: bytesOf(statement).toHex(),
        signature: signed(statement).toHex(),
      })),
    };
  };
  const [first, second] = orderedStatements(statement('commit', 2, 2, batch), statement('commit', 2, 2, NULL_DIGEST));
  return {
    'evidence-equivocation.json': golden(
      'proof of two COMMITs',
      'n2 committed batch.json and the null batch at sequence 33 in view 2 of epoch 1.',
      { kind: 'equivocation', accused: memberIndex(2), first, second },
      [first.statement, second.statement],
    ),
    'evidence-new-view.json': golden(
      'proof of a contradictory NEW-VIEW',
      'n1 starts view 1 of epoch 1 with the null batch at sequence 33, though n2 says that batch.json was prepared there.',
      { kind: 'contradictory-new-view', accused: memberIndex(1), newView, viewChanges: parts },
      [newView, ...parts],
    ),
  };
}
