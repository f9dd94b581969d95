import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  asciiBytes,
  blockDigest,
  chainHeaders,
  checkpointDigest,
  Committee,
  concatBytes,
  createBatch,
  decodeBatch,
  decodeEnvelope,
  encodeEnvelopeBody,
  envelopeBodyHash,
  envelopeSigningBytes,
  epoch,
  Epochs,
  epochTableHash,
  firstVoteOf,
  fromHex,
  genesisFromJson,
  memberIndex,
  NULL_DIGEST,
  portableHash,
  assembleEnvelope,
  sequence,
  sharedStatementBytes,
  statementBytes,
  swarmDecisionBytes,
  swarmId,
  swarmKeyClaimBytes,
  view,
  wireLimits,
  type CommitChain,
  type Digest,
  type EpochTable,
  type MemberIndex,
  type NodeId,
  type Statement,
  type VoteSignature,
} from '@concordat/protocol';
import { isBlsSignature } from '@concordat/crypto';
import { blsGroup, KeyShare, signPartially } from '@concordat/threshold';
import nacl from 'tweetnacl';
import { ballotRecord } from './ballots/ballot-format';
import { buildDecisionCertificate } from './decisions/decision-certificate';
import type { ChainedDecision } from './decisions/decision-format';
import { epochChainToJson } from './epochs/epoch-chain-format';
import { compactDecision, swarmKeyToJson } from './epochs/swarm-key-format';
import { openBallotRecord } from './ballots/open-ballot';
import { balloted, openlyBalloted, signedBytesOf, signedCastsOf, type Signed } from './testing/balloted';
import { primitives } from './testing/decided';
import { goldenEvidence } from './testing/golden-evidence';
import { verifyBallot } from './ballots/verify-ballot';
import { verifyCompactDecision } from './decisions/verify-compact';
import { verifyDecision } from './decisions/verify-decision';
import { verifyEvidence, verifyEvidenceBytes } from './protection/verify-evidence';

/*
 * Golden files with an epoch chain and certificates, for authors of verifiers in other languages. They use the same
 * swarm as the protocol library's golden files. After a deliberate format change, run: UPDATE_GOLDEN=1 npx jest
 * --selectProjects client --testPathPatterns golden
 */
const LIBS = join(__dirname, '../../..');
const FOLDER = join(LIBS, 'sdk/client', 'golden');
const UPDATE = process.env['UPDATE_GOLDEN'] === '1';

const read = (...path: string[]): unknown => JSON.parse(readFileSync(join(LIBS, ...path), 'utf8'));
const genesis = genesisFromJson((read('core/protocol', 'golden', 'genesis.json') as { fields: unknown }).fields);
const { hex } = read('core/protocol', 'golden', 'batch.json') as { hex: string };
const batch = decodeBatch(portableHash, fromHex(hex), wireLimits(genesis.table));
const SWARM_ID = swarmId(portableHash, genesis);
const END = sequence(32);

const signAs = (name: string, bytes: Uint8Array): Uint8Array => {
  const seed = portableHash(asciiBytes(`concordat golden key of ${name}`));
  return nacl.sign.detached(bytes, nacl.sign.keyPair.fromSeed(seed).secretKey);
};
const sign = (sender: MemberIndex, bytes: Uint8Array): Uint8Array => signAs(`n${String(sender)}`, bytes);

interface Signature {
  readonly signer: string;
  readonly what: string;
  readonly signing_bytes: string;
  readonly signature: string;
}

/**
 * Returns members' signatures on one statement, both in certificate form and in the annotated form of the golden files.
 */
function signedBy(
  committee: Committee,
  about: Omit<Statement, 'sender'>,
  senders: readonly number[],
  swarm = SWARM_ID,
): { votes: VoteSignature[]; explained: Signature[] } {
  const domain = { swarmId: swarm, tableHash: committee.hash };
  const all = senders.map((index) => {
    const sender = memberIndex(index);
    const bytes = statementBytes(domain, { ...about, sender });
    return { sender, bytes, signature: sign(sender, bytes) };
  });
  return {
    votes: all.map(({ sender, signature }) => ({ sender, signature })),
    explained: all.map(({ sender, bytes, signature }) => ({
      signer: `n${String(sender)}`,
      what: about.kind,
      signing_bytes: bytes.toHex(),
      signature: signature.toHex(),
    })),
  };
}

/** Adds an epoch that n0, n1 and n2 certify, and returns their signatures. */
function beginEpoch(known: Epochs, next: EpochTable): Signature[] {
  const end = next.baseSequence;
  const content = {
    stateDigest: '32'.repeat(32) as Digest,
    boundary: end,
    nextTableHash: epochTableHash(portableHash, next),
  };
  const digest = checkpointDigest(portableHash, end, content);
  const statement = { kind: 'checkpoint', epoch: known.newest.epoch, view: view(0), sequence: end, digest } as const;
  const signed = signedBy(known.newest, statement, [0, 1, 2]);
  known.add({ table: next, certificate: { sequence: end, content, signatures: signed.votes } });
  return signed.explained;
}

const publicKeyOf = (name: string): Uint8Array =>
  nacl.sign.keyPair.fromSeed(portableHash(asciiBytes(`concordat golden key of ${name}`))).publicKey;

const first = new Committee(genesis.table, portableHash);
const firstSlot = { view: view(6), sequence: sequence(9), digest: batch.digest };
const firstCommits = signedBy(first, { kind: 'commit', epoch: epoch(0), ...firstSlot }, [0, 2, 3]);
const table: EpochTable = {
  ...genesis.table,
  epoch: epoch(1),
  baseSequence: END,
  members: genesis.table.members.map((member, index) => ({
    ...member,
    reputation: index === 1 ? 940_000 : member.reputation,
    isolated: index === 3,
    capabilities: index === 0 ? ['plan'] : [],
  })),
};
const second = new Committee(table, portableHash);
const epochs = new Epochs(portableHash, genesis.table);
const checkpoint = beginEpoch(epochs, table);

const slot = { view: view(2), sequence: sequence(33), digest: batch.digest };
const commits = signedBy(second, { kind: 'commit', epoch: epoch(1), ...slot }, [0, 1, 2, 3]);

/** An alternative epoch 1 with protocol 2: six members, one of them isolated, with leader election by reputation. */
const fastTable: EpochTable = {
  ...table,
  leaderElection: 'reputation',
  members: [1_000_000, 0, 500_000, 1_000_000, 1_000_000, 340_000].map((reputation, index) => {
    const publicKey = publicKeyOf(`n${index}`);
    const nodeId = `n${index}` as NodeId;
    return { nodeId, publicKey, weight: 1, reputation, isolated: index === 3, protocol: 2, capabilities: [] };
  }),
};
const fast = new Committee(fastTable, portableHash);
const fastEpochs = new Epochs(portableHash, genesis.table);
const upgraded = beginEpoch(fastEpochs, fastTable);
const fastSlot = { ...slot, view: view(19) };
const firstVotes = fast.voters.map((voter) => signedBy(fast, firstVoteOf(fast, fastSlot, voter), [voter]));

/** Alternative epochs with protocol 3: without its optional fields, with each of them alone, and with all of them. */
const operatorNames = ['north', 'south', 'west'];
const guards = (['orchestrator', 'security-monitor', 'memory-logger'] as const).map((role, index) => ({
  nodeId: `guard-${index}`,
  role,
  publicKey: publicKeyOf(role),
  until: 1_900_000_000_000 + index,
}));
const operatorEpochs = new Epochs(portableHash, genesis.table);
const operatorCheckpoints = [
  {},
  { operatorThreshold: 3 },
  { operatorNames },
  { guards },
  { operatorThreshold: 2, operatorNames, guards },
].flatMap((fields, index) =>
  beginEpoch(operatorEpochs, {
    ...genesis.table,
    epoch: epoch(index + 1),
    baseSequence: sequence(END * (index + 1)),
    members: genesis.table.members.map((member) => ({ ...member, protocol: 3 })),
    operators: operatorNames.map(publicKeyOf),
    ...fields,
  }),
);
const operatorSlot = { ...slot, sequence: sequence(161) };
const operatorCommits = signedBy(
  operatorEpochs.newest,
  { kind: 'commit', epoch: epoch(5), ...operatorSlot },
  [0, 1, 3],
);

/** The genesis of a similar swarm that uses HotStuff and has only one epoch. */
const linear = genesisFromJson(
  (read('core/protocol', 'golden', 'genesis-hotstuff.json') as { fields: unknown }).fields,
);
const LINEAR_ID = swarmId(portableHash, linear);
const linearCommittee = new Committee(linear.table, portableHash);
const envelopes = ['gateway', 'client'].map((name) => {
  const { hex: bytes } = read('core/protocol', 'golden', `envelope-${name}-hotstuff.json`) as { hex: string };
  return decodeEnvelope(portableHash, fromHex(bytes), wireLimits(linear.table));
});
const linearBatch = createBatch(portableHash, batch.time, envelopes);
const block = { view: view(5), sequence: sequence(9), digest: linearBatch.digest };
const chain: CommitChain = {
  parent: { view: view(4), digest: '44'.repeat(32) as Digest },
  above: [7, 8, 9].map((own) => ({ view: view(own), batch: NULL_DIGEST })),
};
const [last] = chainHeaders(portableHash, { ...block, signatures: [] }, chain).slice(-1);
const votes = signedBy(
  linearCommittee,
  {
    kind: 'vote',
    epoch: epoch(0),
    view: last!.view,
    sequence: last!.sequence,
    digest: blockDigest(portableHash, last!),
  },
  [0, 1, 3],
  LINEAR_ID,
);

const integer = (text: string): bigint => BigInt(`0x${portableHash(asciiBytes(text)).toHex()}`);
/** Returns a plain BLS signature, by removing the five-byte header of a partial signature. */
const signBls = (share: KeyShare, bytes: Uint8Array): Uint8Array => signPartially(share, bytes).slice(5);

/**
 * The genesis of a swarm with aggregate certificates. This swarm's test batch contains the same client requests as the
 * other batches, signed again for this swarm.
 */
const summing = genesisFromJson(
  (read('core/protocol', 'golden', 'genesis-aggregate.json') as { fields: unknown }).fields,
);
const SUMMING_ID = swarmId(portableHash, summing);
const summingCommittee = new Committee(summing.table, portableHash);
const clientBody = encodeEnvelopeBody(batch.envelopes[1]!);
const signedForSumming = envelopeSigningBytes(SUMMING_ID, envelopeBodyHash(portableHash, clientBody));
const summingBatch = createBatch(portableHash, batch.time, [
  assembleEnvelope(portableHash, batch.envelopes[1]!, clientBody, signAs('client', signedForSumming)),
]);
const summingSlot = { view: view(0), sequence: sequence(1), digest: summingBatch.digest };
const sharedBytes = sharedStatementBytes(
  { swarmId: SUMMING_ID, tableHash: summingCommittee.hash },
  { kind: 'commit', epoch: epoch(0), ...summingSlot },
);
/** The sum of BLS signatures equals the signature made with the sum of their secret keys. */
const summed = [0, 1, 3].reduce((sum, index) => sum + integer(`concordat golden bls key of n${String(index)}`), 0n);
const aggregate = signBls(new KeyShare(1, summed % blsGroup.order), sharedBytes);

/** The whole secret of the swarm key. In a real swarm, each member has only a share of it. */
const share = new KeyShare(1, integer('concordat golden swarm key') >> 2n);
const shared = {
  publicKey: blsGroup.encode(blsGroup.scale(blsGroup.base, share.reveal())),
  transcript: concatBytes(...['a', 'b'].map((half) => portableHash(asciiBytes(half)))),
};
const inSecond = { swarmId: SWARM_ID, tableHash: second.hash };
const claimed = swarmKeyClaimBytes(inSecond, shared);
const claims = [0, 1, 2].map(memberIndex).map((sender) => ({ sender, signature: sign(sender, claimed) }));
const exported = swarmDecisionBytes(inSecond, slot.sequence, slot.digest);
const swarmSignature = signBls(share, exported);
const decidedInSecond = buildDecisionCertificate({
  hash: portableHash,
  committee: second,
  swarmId: SWARM_ID,
  certificate: { ...slot, signatures: commits.votes },
  batch,
  envelopeIndex: 1,
  requestIndex: 1,
});

/** The swarm for the golden ballot, in which the last voter submits a copy of the first voter's vote. */
const balloting: Parameters<typeof balloted>[0] = {
  swarmId: SWARM_ID,
  committee: () => first,
  signBytes: (_, member, bytes) => sign(memberIndex(member), bytes),
};
const ballot = balloted(balloting, { votes: [1, 2, 1, undefined] });
const openBallot = openlyBalloted(balloting);
const explained = (signed: readonly Signed[]): readonly Signature[] =>
  signed.map(({ signer, what, bytes, signature }) => ({
    signer,
    what,
    signing_bytes: bytes.toHex(),
    signature: signature.toHex(),
  }));

const goldens: Readonly<Record<string, unknown>> = {
  'decision.json': {
    name: 'decision certificate',
    description:
      "The client's second request in batch.json, decided at sequence 9 by the COMMITs of certificate-commit.json.",
    fields: buildDecisionCertificate({
      hash: portableHash,
      committee: first,
      swarmId: SWARM_ID,
      certificate: { ...firstSlot, signatures: firstCommits.votes },
      batch,
      envelopeIndex: 1,
      requestIndex: 1,
    }),
    signatures: firstCommits.explained,
  },
  'decision-aggregate.json': {
    name: 'decision certificate with an aggregate',
    description: 'In the swarm of genesis-aggregate.json: one signature of n0, n1 and n3 for the first sequence.',
    fields: buildDecisionCertificate({
      hash: portableHash,
      committee: summingCommittee,
      swarmId: SUMMING_ID,
      certificate: { ...summingSlot, signatures: { signers: [0, 1, 3].map(memberIndex), signature: aggregate } },
      batch: summingBatch,
      envelopeIndex: 0,
      requestIndex: 1,
    }),
    signatures: [
      { signer: 'n0, n1, n3', what: 'commit', signing_bytes: sharedBytes.toHex(), signature: aggregate.toHex() },
    ],
  },
  'decision-hotstuff.json': {
    name: 'decision certificate of the linear engine',
    description:
      "The client's second request in the batch of message-proposal.json, decided at sequence 9 by votes for the block of view 9, three above; view 6 was given up.",
    fields: buildDecisionCertificate({
      hash: portableHash,
      committee: linearCommittee,
      swarmId: LINEAR_ID,
      certificate: { ...block, signatures: votes.votes, chain },
      batch: linearBatch,
      envelopeIndex: 1,
      requestIndex: 1,
    }),
    signatures: votes.explained,
  },
  'epochs.json': {
    name: 'chain of epochs',
    description:
      'Epoch 0 ended with sequence 32; n3 is isolated in epoch 1. `fields` is what a member answers and a verifier reads.',
    fields: epochChainToJson(epochs, SWARM_ID, epoch(0), 1),
    table_hashes: [second.hash],
    signatures: checkpoint,
  },
  'decision-epoch-1.json': {
    name: 'decision certificate of epoch 1',
    description:
      "The client's second request in batch.json, decided at sequence 33. The COMMIT of n3, which is isolated, weighs nothing.",
    fields: decidedInSecond,
    signatures: commits.explained,
  },
  'epochs-fast.json': {
    name: 'chain of epochs that leads to protocol 2',
    description:
      'Another end of epoch 0 than in epochs.json: n4 and n5 join, n3 is isolated, and members lead by reputation.',
    fields: epochChainToJson(fastEpochs, SWARM_ID, epoch(0), 1),
    table_hashes: [fast.hash],
    signatures: upgraded,
  },
  'decision-fast.json': {
    name: 'decision certificate of the fast path',
    description:
      "The client's second request in batch.json, decided at sequence 33 in epoch 1 of epochs-fast.json by all members but n3.",
    fields: buildDecisionCertificate({
      ...{ hash: portableHash, committee: fast, swarmId: SWARM_ID, batch, envelopeIndex: 1, requestIndex: 1 },
      certificate: { ...fastSlot, signatures: firstVotes.flatMap((one) => one.votes), unanimous: true },
    }),
    signatures: firstVotes.flatMap((one) => one.explained),
  },
  'epochs-operators.json': {
    name: 'chain of epochs with protocol 3',
    description:
      'Epoch 1 has none of the optional fields. Epoch 2 has an operator threshold, epoch 3 names of operators, epoch 4 guards, and epoch 5 all three.',
    fields: epochChainToJson(operatorEpochs, SWARM_ID, epoch(0), 5),
    table_hashes: operatorEpochs.all.slice(1).map(({ hash }) => hash),
    signatures: operatorCheckpoints,
  },
  'decision-operators.json': {
    name: 'decision certificate of protocol 3',
    description:
      "The client's second request in batch.json, decided at sequence 161 in epoch 5 of epochs-operators.json.",
    fields: buildDecisionCertificate({
      ...{ hash: portableHash, committee: operatorEpochs.newest, swarmId: SWARM_ID, batch },
      envelopeIndex: 1,
      requestIndex: 1,
      certificate: { ...operatorSlot, signatures: operatorCommits.votes },
    }),
    signatures: operatorCommits.explained,
  },
  'swarm-key.json': {
    name: 'key of the swarm in epoch 1',
    description: 'Claimed by n0, n1 and n2. Its secret and transcript are made up.',
    fields: swarmKeyToJson(second, SWARM_ID, { ...shared, claims }),
    signatures: claims.map(({ sender, signature }) => ({
      signer: `n${String(sender)}`,
      what: 'claim',
      signing_bytes: claimed.toHex(),
      signature: signature.toHex(),
    })),
  },
  'decision-compact.json': {
    name: 'compact decision certificate',
    description: 'The decision of decision-epoch-1.json under the signature of the key in swarm-key.json.',
    fields: compactDecision(decidedInSecond, 1, swarmSignature),
    signatures: [
      { signer: 'swarm', what: 'decision', signing_bytes: exported.toHex(), signature: swarmSignature.toHex() },
    ],
  },
  ...goldenEvidence({ committee: second, swarmId: SWARM_ID, batch: batch.digest, sign }),
  'ballot.json': {
    name: 'record of a ballot',
    description:
      "Four voters, of whom the last one handed in a copy of the first one's vote. The key's secret is 1000, member i's share 1000 + 77 i; the transcript is made up.",
    fields: ballotRecord(ballot),
    signatures: explained(signedBytesOf(ballot)),
  },
  'ballot-open.json': {
    name: 'record of an open ballot',
    description:
      'Five voters with names, reasons, a weight and a provider, of which none may have more than a quarter of what counts.',
    fields: openBallotRecord(openBallot),
    signatures: explained(signedCastsOf(openBallot)),
  },
};

beforeAll(() => {
  if (!UPDATE) return;
  mkdirSync(FOLDER, { recursive: true });
  for (const [file, golden] of Object.entries(goldens))
    writeFileSync(join(FOLDER, file), JSON.stringify(golden, null, 2));
  const prettier = join(LIBS, '..', 'node_modules', 'prettier', 'bin', 'prettier.cjs');
  execFileSync(process.execPath, [prettier, '--log-level', 'warn', '--write', FOLDER]);
});

const fieldsOf = (file: string): Record<string, unknown> =>
  (read('sdk/client', 'golden', file) as { fields: Record<string, unknown> }).fields;

describe('golden files of certificates and proofs', () => {
  it('the directory contains exactly the expected files', () =>
    expect(readdirSync(FOLDER).sort()).toEqual(Object.keys(goldens).sort()));

  it.each(Object.keys(goldens))('%s matches the output of the current code', (file) => {
    expect(read('sdk/client', 'golden', file)).toEqual(JSON.parse(JSON.stringify(goldens[file])));
  });

  it.each([
    ['decision.json', genesis, ['n0', 'n2', 'n3']],
    ['decision-aggregate.json', summing, ['n0', 'n1', 'n3']],
  ])('%s verifies using only its genesis', (file, trusted, committed) => {
    expect(verifyDecision(fieldsOf(file), trusted, primitives)).toMatchObject({ holds: true, committed_by: committed });
  });

  it('a certificate of unanimous PREPARE votes is valid, but not if a vote is missing or the votes are relabelled as COMMITs', () => {
    const { prepares, ...place } = fieldsOf('decision-fast.json') as { prepares: unknown[] };
    const verdictOn = (signed: object) =>
      verifyDecision({ ...place, ...signed }, genesis, primitives, { chain: fieldsOf('epochs-fast.json') });
    expect(verdictOn({ prepares })).toMatchObject({ holds: true, committed_by: ['n0', 'n1', 'n2', 'n4', 'n5'] });
    expect(verdictOn({ prepares: prepares.slice(1) })).toMatchObject({
      reason: expect.stringContaining('member 0 has not signed') as string,
    });
    expect(verdictOn({ commits: prepares })).toMatchObject({
      reason: expect.stringContaining('is invalid') as string,
    });
    expect(verdictOn({ prepares, commits: prepares })).toMatchObject({ holds: false });
  });

  it('a protocol version 3 certificate stops verifying if the membership history is altered to require more operator signatures', () => {
    const text = JSON.stringify(fieldsOf('epochs-operators.json'));
    const verdictWith = (chainText: string) =>
      verifyDecision(fieldsOf('decision-operators.json'), genesis, primitives, { chain: JSON.parse(chainText) });
    expect(verdictWith(text)).toMatchObject({ holds: true, epoch: 5 });
    expect(verdictWith(text.replace('"operator_threshold":2', '"operator_threshold":3')).holds).toBe(false);
  });

  it('the HotStuff certificate is valid, but not with a block removed', () => {
    const certificate = fieldsOf('decision-hotstuff.json') as unknown as ChainedDecision;
    expect(verifyDecision(certificate, linear, primitives)).toMatchObject({
      holds: true,
      view: 5,
      sequence: 9,
      committed_by: ['n0', 'n1', 'n3'],
    });
    const { chain: whole } = certificate;
    const shorter = { ...certificate, chain: { ...whole, above: whole.above.slice(1) } };
    expect(verifyDecision(shorter, linear, primitives)).toMatchObject({
      holds: false,
      reason: expect.stringContaining('its last three views are not consecutive') as string,
    });
  });

  it('a certificate issued after a membership change is valid only with proof of that change and a quorum of eligible signers', () => {
    const certificate = fieldsOf('decision-epoch-1.json');
    const chain = fieldsOf('epochs.json');
    expect(verifyDecision(certificate, genesis, primitives, { chain })).toMatchObject({
      holds: true,
      epoch: 1,
      sequence: 33,
      committed_by: ['n0', 'n1', 'n2'],
      weight: 3,
      quorum_weight: 3,
    });
    expect(verifyDecision(certificate, genesis, primitives).holds).toBe(false);
    const commits = (certificate['commits'] as unknown[]).slice(1);
    expect(verifyDecision({ ...certificate, commits }, genesis, primitives, { chain })).toMatchObject({
      holds: false,
      reason: 'commits: commit certificate: the signers have a total weight of 2, which is below the quorum of 3',
    });
  });

  it.each([
    ['evidence-equivocation.json', 'n2'],
    ['evidence-new-view.json', 'n1'],
  ])('%s proves that %s is Byzantine, in both JSON and binary form', (file, liar) => {
    const { fields, hex: bytes } = read('sdk/client', 'golden', file) as { fields: unknown; hex: string };
    const across = { chain: fieldsOf('epochs.json') };
    const verdict = verifyEvidence(fields, genesis, primitives, across);
    expect(verdict).toMatchObject({ holds: true, node_id: liar, epoch: 1 });
    expect(verifyEvidenceBytes(fromHex(bytes), genesis, primitives, across)).toEqual(verdict);
  });

  it('the result record of a poll with public votes passes verification', () => {
    expect(verifyBallot(fieldsOf('ballot-open.json'), genesis, primitives)).toMatchObject({
      outcome: { status: 'approved' },
      votes: [{ name: 'ada' }, {}, { choice: 'reject' }, {}, {}],
    });
  });

  it('the result record of a secret poll passes verification', () => {
    expect(verifyBallot(fieldsOf('ballot.json'), genesis, primitives)).toMatchObject({
      result: [{ votes: 0 }, { votes: 2 }, { votes: 1 }],
      invalid: [{ voter: 3, code: 'bad_choice' }],
    });
  });

  it("a threshold-signed certificate passes verification, given the cluster's public key and membership history", () => {
    const [certificate, key, chain] = ['decision-compact.json', 'swarm-key.json', 'epochs.json'].map(fieldsOf);
    const verifySwarmSignature = isBlsSignature;
    expect(
      verifyCompactDecision(certificate, key, genesis, { ...primitives, verifySwarmSignature }, { chain }),
    ).toMatchObject({ holds: true, epoch: 1, key_epoch: 1, sequence: 33 });
  });
});
