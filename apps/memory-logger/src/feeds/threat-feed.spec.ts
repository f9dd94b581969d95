import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type LogEvent } from '@concordat/audit-log';
import { verifyEpochChain } from '@concordat/client/verify';
import { nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { evidenceId } from '@concordat/evidence';
import { appoint, NoteWriter, type KeySigner, SenderRateLimit, type Threat } from '@concordat/guards';
import {
  createEpochTable,
  digest,
  Epochs,
  fromHex,
  genesisFromJson,
  nodeId,
  swarmId,
  utf8Bytes,
} from '@concordat/protocol';
import { ThreatFeed } from './threat-feed';

const suite = signatureSuite('ed25519');
const signerOf = (): KeySigner => {
  const { publicKey, privateKey } = suite.generate();
  return { publicKey, sign: suite.prepareSigner(privateKey) };
};
const [operator, guard] = [signerOf(), signerOf()];
const SWARM = digest('a'.repeat(64));
const NOW = 1_800_000_000_000;
const members = [0, 1, 2, 3].map((at) => ({ nodeId: nodeId(`n${at}`), publicKey: signerOf().publicKey }));
const table = createEpochTable({ members, operators: [operator.publicKey] });
const threat: Threat = {
  ...{ id: 't-1', certainty: 'suspected', kind: 'slow-leader', level: 'critical', members: ['n1'], reasons: [] },
  ...{ since: 1, seen: 2, over: false, score: 1 },
};

function feedOf(
  epochs = new Epochs(nativeHash, table),
  id = SWARM,
  { catchUp = (): Promise<void> => Promise.resolve(), before = [] as readonly string[] } = {},
) {
  const logged: [LogEvent, boolean][] = [];
  const refused: string[] = [];
  const feed = new ThreatFeed({
    basis: { swarmId: id, hash: nativeHash, verify: (key, bytes, signature) => suite.verify(key, bytes, signature) },
    follower: { epochs, catchUp },
    now: () => NOW,
    monotonicMs: () => 0,
    logged: new Set(before),
    record: (event, critical) => void logged.push([event, critical]),
    onRefused: (reason) => void refused.push(reason),
  });
  return { feed, logged, refused };
}
const appointment = appoint(
  SWARM,
  { nodeId: 'monitor', role: 'security-monitor', publicKey: guard.publicKey, until: NOW },
  operator,
);
const said = (note: object): Uint8Array => utf8Bytes(JSON.stringify(note));

it("the audit logger logs an authorized monitoring service's threat report unchanged, and rejects a replay", () => {
  const { feed, logged, refused } = feedOf();
  const note = new NoteWriter(SWARM, guard, () => NOW, appointment).write('threat', threat);
  for (const _ of [1, 2]) feed.onMessage(said(note), 'bft.s.threat.monitor.report');
  expect(logged).toEqual([[{ kind: 'note', subject: 'threat', speaker: 'monitor', note }, true]]);
  expect(refused).toEqual(['the note is a replay, or arrived out of order']);
});

it.each([
  [
    'a threat report signed by an unknown key',
    said(new NoteWriter(SWARM, signerOf(), () => NOW, appointment).write('threat', threat)),
    'report',
    'the appointment is for a different key',
  ],
  [
    'a threat report sent on the NATS subject for countermeasure reports',
    said(new NoteWriter(SWARM, guard, () => NOW, appointment).write('threat', threat)),
    'response',
    'kind must be response',
  ],
  [
    'a threat report of a monitoring service that no operator has authorized',
    said(new NoteWriter(SWARM, guard, () => NOW).write('threat', threat)),
    'report',
    'not signed by an operator of this swarm or by an appointed guard',
  ],
  [
    'a threat report with a forged signature',
    said(
      new NoteWriter(SWARM, { ...signerOf(), publicKey: guard.publicKey }, () => NOW, appointment).write(
        'threat',
        threat,
      ),
    ),
    'report',
    'signature is invalid',
  ],
  ['a malformed message', utf8Bytes('{'), 'report', 'must be an object'],
])('the audit logger does not log %s', (_, bytes, kind, reason) => {
  const { feed, logged, refused } = feedOf();
  feed.onMessage(bytes, `bft.s.threat.monitor.${kind}`);
  expect([logged, refused]).toEqual([[], [expect.stringContaining(reason)]]);
});

it('the audit logger logs valid evidence once, also across a restart, and rejects invalid evidence', async () => {
  const golden = (library: string, name: string): Record<string, unknown> =>
    JSON.parse(readFileSync(join(__dirname, `../../../../libs/${library}/golden/${name}.json`), 'utf8')) as never;
  const genesis = genesisFromJson(golden('core/protocol', 'genesis')['fields']);
  const chain = golden('sdk/client', 'epochs')['fields'];
  const known = verifyEpochChain(genesis, verifierPrimitives('ed25519'), { chain, maxEpochAge: 9 });
  if (!known.holds) throw new Error(known.reason);
  const { feed, logged, refused } = feedOf(known.epochs, swarmId(nativeHash, genesis));
  const { hex } = golden('sdk/client', 'evidence-equivocation');
  const proof = fromHex(String(hex));
  for (const bytes of [proof, proof, proof.with(-1, 0)]) feed.onMessage(bytes, 'bft.s.threat.validator.evidence');
  await new Promise(setImmediate);
  const id = evidenceId(nativeHash, proof);
  const event = { kind: 'proof', proof: id, fault: 'equivocation', epoch: 1 };
  expect(logged).toMatchObject([[event, true]]);
  expect(refused).toHaveLength(1);
  const restarted = feedOf(known.epochs, swarmId(nativeHash, genesis), { before: [id] });
  await restarted.feed.onProof(proof);
  expect(restarted.logged).toEqual([]);
});

it('the audit logger rate-limits each sender separately', () => {
  let now = 0;
  const budget = new SenderRateLimit(() => now, 100);
  expect([budget.allows('a', 60), budget.allows('a', 60), budget.allows('b', 60)]).toEqual([true, false, true]);
  now = 60_000;
  expect(budget.allows('a', 60)).toBe(true);
});

it('the audit logger queues a limited amount of evidence while it fetches the membership history needed to verify that evidence', () => {
  const { feed, refused } = feedOf(undefined, undefined, { catchUp: () => new Promise(() => undefined) });
  for (let count = 0; count < 1_000; count++) feed.onMessage(new Uint8Array(1_000), 'bft.s.threat.anybody.evidence');
  expect(refused.length).toBeGreaterThan(900);
});
