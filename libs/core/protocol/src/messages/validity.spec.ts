import { listedSignatures } from '../certificates/quorum-signatures';
import { checkEpochChange } from '../epochs/epoch-change';
import { epochTableHash } from '../epochs/epoch-table-codec';
import { portableHash } from '../portable-hash';
import { NULL_DIGEST } from '../hash';
import { epoch, memberIndex, nodeId, sequence, view, type Digest } from '../ids';
import { MESSAGE_KINDS, type ContentOf, type MessageKind, type Signed, type Statement } from './messages';
import { alteredEnvelope } from '../testing/altered-envelope';
import { sampleMessage, sampleMessages, someBatch } from '../testing/samples';
import { createSwarm, someContent, someDigest, someRequest, type TestSwarm } from '../testing/swarm';
import { checkContent, checkMembership, envelopesIn } from './validity';

const swarm = createSwarm();
const linear = createSwarm({ engine: 'hotstuff' });
const kinds = Object.keys(MESSAGE_KINDS) as MessageKind[];
const at = { view: 5, sequence: 9, digest: someDigest('batch') };
const verdict = (message: Signed): string | undefined => {
  const rejection = checkContent(swarm.context, message);
  return rejection === undefined ? undefined : `${rejection.code}: ${rejection.reason}`;
};

describe("validation of a consensus message's sender, epoch and kind", () => {
  /**
   * The message kinds that only one engine uses. Each row has the kind, a swarm whose engine uses the kind, and a swarm
   * with the other engine.
   */
  const engines: [kind: MessageKind, own: TestSwarm, other: TestSwarm][] = [
    ...(['prePrepare', 'prepare', 'commit', 'viewChange', 'newView'] as const).map(
      (kind): [MessageKind, TestSwarm, TestSwarm] => [kind, swarm, linear],
    ),
    ...(['proposal', 'vote', 'timeout', 'syncInfo', 'stable'] as const).map(
      (kind): [MessageKind, TestSwarm, TestSwarm] => [kind, linear, swarm],
    ),
  ];
  const ownOf = (kind: MessageKind): TestSwarm => engines.find(([named]) => named === kind)?.[1] ?? swarm;

  it.each(kinds)(
    'accepts proposals and NEW-VIEWs only from the leader, and other messages from any member (kind: %s)',
    (kind) => {
      const leads = kind === 'prePrepare' || kind === 'newView' || kind === 'proposal';
      const by = ownOf(kind);
      // In PBFT, member 1 leads view 5. In HotStuff each member leads two consecutive views, so member 2 leads view 5.
      const leader = by === swarm ? 1 : 2;
      for (let sender = 0; sender < 4; sender++)
        expect(checkMembership(by.committee, by.statement(kind, sender, at))?.code).toBe(
          leads && sender !== leader ? 'not_the_leader' : undefined,
        );
    },
  );

  it.each(engines)('rejects PBFT messages in a HotStuff cluster, and the reverse (kind: %s)', (kind, own, other) => {
    for (let sender = 0; sender < 4; sender++)
      expect(checkMembership(other.committee, other.statement(kind, sender, at))).toMatchObject({
        code: 'malformed',
        reason: `the engine '${other.committee.table.engine}' does not use messages of kind '${kind}'`,
      });
    expect([own, other].map(({ committee }) => committee.table.engine).sort()).toEqual(['hotstuff', 'pbft']);
  });

  it('accepts message kinds that are specific to neither PBFT nor HotStuff under both algorithms', () => {
    for (const kind of kinds.filter((all) => !engines.some(([named]) => named === all)))
      for (const by of [swarm, linear])
        expect(checkMembership(by.committee, by.statement(kind, 1, at))).toBeUndefined();
  });

  it.each(kinds)('rejects %s from a non-member or from another epoch', (kind) => {
    const by = ownOf(kind);
    const check = (said: Statement): string | undefined => checkMembership(by.committee, said)?.code;
    const statement = by.statement(kind, 1, at);
    expect(check({ ...statement, sender: memberIndex(4) })).toBe('not_a_member');
    expect(check({ ...statement, sender: memberIndex(0xffff) })).toBe('not_a_member');
    expect(check({ ...statement, epoch: epoch(1) })).toBe('wrong_epoch');
    expect(check({ ...statement, epoch: epoch(1), sender: memberIndex(4) })).toBe('wrong_epoch');
  });
});

describe('content validation of PBFT messages', () => {
  it.each(sampleMessages(swarm))('accepts a valid $name', ({ message }) => expect(verdict(message)).toBeUndefined());

  const batch = someBatch(swarm);
  const [gateway, client] = batch.envelopes;
  const stable = swarm.checkpointCertificate(8, someContent('8'), [0, 1, 3]);
  const slot = { view: 1, sequence: 9, digest: batch.digest };
  const prepared = swarm.preparedCertificate(slot, [0, 3]);
  const certificate = swarm.commitCertificate(slot, [0, 1, 3]);
  const newView = sampleMessage(swarm, 'newView') as Signed<ContentOf<'newView'>>;
  const viewChange = sampleMessage(swarm, 'viewChange') as Signed<ContentOf<'viewChange'>>;
  const decided = sampleMessage(swarm, 'decided') as Signed<ContentOf<'decided'>>;
  const prePrepare = sampleMessage(swarm, 'prePrepare') as Signed<ContentOf<'prePrepare'>>;
  const requests = sampleMessage(swarm, 'requests') as Signed<ContentOf<'requests'>>;
  const snapshot = sampleMessage(swarm, 'snapshot') as Signed<ContentOf<'snapshot'>>;
  const supply = sampleMessage(swarm, 'batch') as Signed<ContentOf<'batch'>>;
  const vote = (kind: MessageKind, sender: number, where: Partial<typeof at>): Signed => {
    const statement = swarm.statement(kind, sender, { ...at, ...where });
    return { ...statement, signature: swarm.sign(statement) } as Signed;
  };
  const genesisState = 'malformed: sequence 0 is too low: the epoch begins after sequence 0';

  const rows: [what: string, message: Signed, expected: string][] = [
    ['PRE-PREPARE for sequence 0', { ...prePrepare, sequence: sequence(0) }, genesisState],
    ['PREPARE for sequence 0', vote('prepare', 2, { sequence: 0 }), genesisState],
    ['COMMIT for sequence 0', vote('commit', 2, { sequence: 0 }), genesisState],
    [
      'PREPARE of the leader',
      vote('prepare', 1, {}),
      'malformed: a leader must not send PREPARE: its PRE-PREPARE is its vote',
    ],
    [
      'CHECKPOINT for sequence 0',
      { ...sampleMessage(swarm, 'checkpoint'), sequence: sequence(0) },
      'malformed: sequence 0 is too low: the epoch begins after sequence 0',
    ],
    [
      'CHECKPOINT for a sequence between two checkpoints',
      { ...sampleMessage(swarm, 'checkpoint'), sequence: sequence(12) },
      'malformed: sequence 12 is not a multiple of the checkpoint interval',
    ],
    [
      'a batch with an envelope that its gateway did not sign',
      {
        ...prePrepare,
        batch: { ...batch, envelopes: [client!, alteredEnvelope(gateway!, { signature: client!.signature })] },
      },
      `inauthentic_request: the signature of g:n1 on envelope ${gateway!.id} is not valid`,
    ],
    [
      'an envelope from a gateway that is not a member',
      {
        ...requests,
        envelopes: [
          alteredEnvelope(gateway!, { signer: { kind: 'gateway', nodeId: nodeId('n4'), acceptedView: view(0) } }),
        ],
      },
      `inauthentic_request: the signature of g:n1 on envelope ${gateway!.id} is not valid`,
    ],
    [
      'an envelope signed by a member other than its gateway',
      {
        ...requests,
        envelopes: [
          alteredEnvelope(gateway!, { signature: swarm.gatewayEnvelope(2, 1n, gateway!.requests).signature }),
        ],
      },
      `inauthentic_request: the signature of g:n1 on envelope ${gateway!.id} is not valid`,
    ],
    [
      'an envelope of another swarm',
      { ...requests, envelopes: [createSwarm({ name: 'other' }).clientEnvelope('client', 1n, [someRequest('a')])] },
      `inauthentic_request: the signature of ${client!.signerKey} on envelope ${createSwarm({ name: 'other' }).clientEnvelope('client', 1n, [someRequest('a')]).id} is not valid`,
    ],
    [
      'a fetched batch with an unsigned envelope',
      {
        ...supply,
        batch: { ...batch, envelopes: [alteredEnvelope(gateway!, { signature: new Uint8Array(64) })] },
      },
      `inauthentic_request: the signature of g:n1 on envelope ${gateway!.id} is not valid`,
    ],
    [
      'SNAPSHOT whose certificate has too few signers',
      {
        ...snapshot,
        certificate: {
          ...snapshot.certificate,
          signatures: listedSignatures(snapshot.certificate.signatures).slice(1),
        },
      },
      'bad_certificate: checkpoint certificate: the signers have a total weight of 2, which is below the quorum of 3',
    ],
    [
      'SNAPSHOT of a state that is longer than the certified one',
      { ...snapshot, shape: { ...snapshot.shape, bytes: snapshot.shape.bytes + 1 } },
      'bad_certificate: snapshot: the offered state does not match the digest in the certificate',
    ],
    [
      'SNAPSHOT of another state than the certified one',
      { ...snapshot, shape: { ...snapshot.shape, root: someDigest('other') } },
      'bad_certificate: snapshot: the offered state does not match the digest in the certificate',
    ],
    [
      'VIEW-CHANGE for view 0',
      { ...viewChange, view: view(0) },
      'malformed: a VIEW-CHANGE for view 0 is invalid, because every epoch starts in view 0',
    ],
    [
      'VIEW-CHANGE whose checkpoint has too few signers',
      { ...viewChange, stable: { ...stable, signatures: listedSignatures(stable.signatures).slice(1) } },
      'bad_certificate: checkpoint certificate: the signers have a total weight of 2, which is below the quorum of 3',
    ],
    [
      'VIEW-CHANGE with an invalid prepared certificate',
      { ...viewChange, prepared: [{ ...prepared, digest: NULL_DIGEST }] },
      'bad_certificate: prepared certificate: signature of member 0 is invalid',
    ],
    [
      'VIEW-CHANGE whose second certificate has no proposal',
      { ...viewChange, prepared: [prepared, { ...prepared, leaderSignature: new Uint8Array(64) }] },
      "bad_certificate: prepared certificate: the leader's signature is invalid",
    ],
    [
      'NEW-VIEW for view 0',
      { ...newView, view: view(0) },
      'malformed: a NEW-VIEW for view 0 is invalid, because every epoch starts in view 0',
    ],
    [
      'NEW-VIEW with less than a quorum of VIEW-CHANGEs',
      { ...newView, viewChanges: newView.viewChanges.slice(1) },
      'bad_certificate: NEW-VIEW: its VIEW-CHANGEs do not form a quorum',
    ],
    [
      'NEW-VIEW with one VIEW-CHANGE twice',
      { ...newView, viewChanges: [newView.viewChanges[0]!, newView.viewChanges[0]!, newView.viewChanges[1]!] },
      'bad_certificate: NEW-VIEW: its VIEW-CHANGEs do not form a quorum',
    ],
    [
      'NEW-VIEW with a VIEW-CHANGE from a non-member',
      { ...newView, viewChanges: [...newView.viewChanges.slice(1), { sender: memberIndex(4), digest: NULL_DIGEST }] },
      'bad_certificate: NEW-VIEW: its VIEW-CHANGEs do not form a quorum',
    ],
    [
      'NEW-VIEW with an entry that is not signed',
      { ...newView, entries: newView.entries.with(1, { ...newView.entries[1]!, signature: new Uint8Array(64) }) },
      "bad_certificate: NEW-VIEW: the leader's signature for sequence 10 is invalid",
    ],
    [
      'NEW-VIEW with another digest in an entry than was signed',
      { ...newView, entries: newView.entries.with(0, { ...newView.entries[0]!, digest: NULL_DIGEST }) },
      "bad_certificate: NEW-VIEW: the leader's signature for sequence 9 is invalid",
    ],
    [
      'NEW-VIEW with entries of another view',
      { ...newView, view: view(6) },
      "bad_certificate: NEW-VIEW: the leader's signature for sequence 9 is invalid",
    ],
    [
      'DECIDED with PREPARE signatures instead of COMMITs',
      { ...decided, certificate: { ...certificate, signatures: swarm.votes('prepare', slot, [0, 1, 3]) } },
      'bad_certificate: commit certificate: signature of member 0 is invalid',
    ],
    [
      'DECIDED with one signer less than a quorum',
      { ...decided, certificate: { ...certificate, signatures: listedSignatures(certificate.signatures).slice(1) } },
      'bad_certificate: commit certificate: the signers have a total weight of 2, which is below the quorum of 3',
    ],
  ];
  it.each(rows)('rejects %s', (_, message, expected) => expect(verdict(message)).toBe(expected));

  it('verifies request signatures in a proposed batch, but skips them in a batch that has a commit certificate', () => {
    const asked: string[] = [];
    const context = {
      ...swarm.context,
      verifyEnvelope: ({ id }: { id: string }) => {
        asked.push(id);
        return true;
      },
    };
    expect(checkContent(context, prePrepare)).toBeUndefined();
    expect(asked).toEqual(batch.envelopes.map((envelope) => envelope.id));
    // The envelopes in a DECIDED message are not verified again. The message's certificate proves that a quorum voted
    // for the batch, and those members verified the envelopes before they voted.
    expect(checkContent(context, decided)).toBeUndefined();
    expect(asked).toHaveLength(2);
  });
});

describe('content validation of HotStuff messages', () => {
  const found = (message: Signed): string | undefined => {
    const rejection = checkContent(linear.context, message);
    return rejection === undefined ? undefined : `${rejection.code}: ${rejection.reason}`;
  };
  const batch = someBatch(linear);
  const [gateway] = batch.envelopes;
  const proposal = sampleMessage(linear, 'proposal') as Signed<ContentOf<'proposal'>>;
  const timeout = sampleMessage(linear, 'timeout') as Signed<ContentOf<'timeout'>>;
  const sync = sampleMessage(linear, 'syncInfo') as Signed<ContentOf<'syncInfo'>>;
  const stable = sampleMessage(linear, 'stable') as Signed<ContentOf<'stable'>>;
  const decided = sampleMessage(linear, 'decided', 'decided chained') as Signed<ContentOf<'decided'>>;
  const vote = (where: Partial<typeof at>): Signed => {
    const statement = linear.statement('vote', 2, { ...at, ...where });
    return { ...statement, signature: linear.sign(statement) } as Signed;
  };
  const light = 'the signers have a total weight of 2, which is below the quorum of 3';

  it.each(sampleMessages(linear))('accepts a valid $name', ({ message }) => expect(found(message)).toBeUndefined());

  it('accepts a vote unless its view or sequence is 0', () => {
    expect(found(vote({}))).toBeUndefined();
    expect(found(vote({ view: 0 }))).toBe(
      'malformed: a VOTE for view 0 is invalid: the first block of an epoch is proposed in view 1',
    );
    expect(found(vote({ sequence: 0 }))).toBe('malformed: sequence 0 is too low: the epoch begins after sequence 0');
  });

  const rows: [what: string, message: Signed, expected: string][] = [
    [
      'a proposal for sequence 0',
      { ...proposal, sequence: sequence(0) },
      'malformed: sequence 0 is too low: the epoch begins after sequence 0',
    ],
    [
      'a proposal whose parent is not the certified block',
      { ...proposal, parent: linear.root },
      "malformed: the proposal's parent is not the block that its quorum certificate certifies",
    ],
    [
      'a proposal whose certificate has too few signers',
      {
        ...proposal,
        justify: { ...proposal.justify!, signatures: listedSignatures(proposal.justify!.signatures).slice(1) },
      },
      `bad_certificate: quorum certificate: ${light}`,
    ],
    [
      'a proposal with an unsigned envelope',
      { ...proposal, batch: { ...batch, envelopes: [alteredEnvelope(gateway!, { signature: new Uint8Array(64) })] } },
      `inauthentic_request: the signature of g:n1 on envelope ${gateway!.id} is not valid`,
    ],
    [
      'a TIMEOUT whose highest block does not match its certificate',
      { ...timeout, highest: linear.root },
      "malformed: the TIMEOUT's highest block is not the block that its quorum certificate certifies",
    ],
    [
      'a TIMEOUT whose timeout certificate has too few signers',
      { ...timeout, timeouts: { ...timeout.timeouts!, timeouts: timeout.timeouts!.timeouts.slice(1) } },
      `bad_certificate: timeout certificate: ${light}`,
    ],
    [
      'a SYNC-INFO for another view',
      { ...sync, view: view(7) },
      'malformed: the message has neither a quorum certificate nor a timeout certificate for the previous view',
    ],
    [
      'a STABLE whose certificate has too few signers',
      {
        ...stable,
        certificate: { ...stable.certificate, signatures: listedSignatures(stable.certificate.signatures).slice(1) },
      },
      `bad_certificate: checkpoint certificate: ${light}`,
    ],
    [
      'DECIDED without a chain',
      { ...decided, certificate: linear.commitCertificate({ ...slotOf(decided) }, [0, 1, 3]) },
      'bad_certificate: commit certificate: a HotStuff certificate must have a chain',
    ],
    [
      'DECIDED whose height overflows, without throwing',
      { ...decided, certificate: { ...decided.certificate, sequence: sequence(Number.MAX_SAFE_INTEGER) } },
      'bad_certificate: commit certificate: the height of the last block exceeds the limit of 2^53-1',
    ],
  ];
  it.each(rows)('rejects %s', (_, message, expected) => expect(found(message)).toBe(expected));

  it('rejects an invalid proposal before verifying any of its signed requests', () => {
    const context = {
      ...linear.context,
      verifyEnvelope: () => {
        throw new Error('asked');
      },
    };
    expect(checkContent(context, { ...proposal, sequence: sequence(11) })?.reason).toBe(
      "height 11 does not follow the parent's height 9",
    );
  });
});

function slotOf({ certificate }: ContentOf<'decided'>): { view: number; sequence: number; digest: Digest } {
  const { view: inView, sequence: height, digest } = certificate;
  return { view: inView, sequence: height, digest };
}

it('message validation rejects an epoch change that switches the consensus algorithm', () => {
  const { table } = linear.committee;
  const next = { ...table, epoch: epoch(1), baseSequence: sequence(32), engine: 'pbft' as const };
  const content = {
    stateDigest: someDigest('state'),
    boundary: sequence(32),
    nextTableHash: epochTableHash(portableHash, next),
  };
  const certificate = linear.checkpointCertificate(32, content, [0, 1, 2]);
  const change = { table: next, certificate };
  expect(checkEpochChange(linear.committee, portableHash, change, linear.context)?.reason).toBe(
    'epoch change: the engine must not change, but the new table uses pbft',
  );
});

describe('extracting signed request bundles from a consensus message', () => {
  const envelopes = [{ id: 'a' }, { id: 'b' }];
  it.each([
    ['a REQUESTS message', { kind: 'requests', envelopes }, ['a', 'b']],
    ['a proposal of PBFT', { kind: 'prePrepare', batch: { envelopes } }, ['a', 'b']],
    ['a block of HotStuff', { kind: 'proposal', batch: { envelopes } }, ['a', 'b']],
    ['an empty block', { kind: 'proposal', batch: undefined }, []],
    ['a vote', { kind: 'vote' }, []],
  ])('returns every bundle that the message carries, or an empty list (input: %s)', (_, message, ids) => {
    expect(envelopesIn(message as unknown as Signed).map(({ id }) => id)).toEqual(ids);
  });
});
