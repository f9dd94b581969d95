import { NoteWriter, type ProvenThreat, type Response, type SuspectedThreat } from '@concordat/guards';
import { digest, nodeId } from '@concordat/protocol';
import { CoolDowns } from './cool-downs';
import { type MemberAnswer } from './members';
import { Responder } from './responder';

const threat: ProvenThreat = {
  ...{ id: 't', certainty: 'proven', kind: 'message-flooding', level: 'high', members: ['n1'], reasons: [] },
  ...{ since: 0, seen: 0, over: false, proofs: [] },
};
const notes = new NoteWriter(
  digest('a'.repeat(64)),
  { publicKey: new Uint8Array(1), sign: () => new Uint8Array(1) },
  () => 0,
);

/** Returns a responder that signs its reports, as an orchestrator does. */
function responderOf(answers: readonly MemberAnswer[], monotonicMs = () => 0, leader?: () => string) {
  const reports: Response[] = [];
  const asked: string[] = [];
  const responder = new Responder({
    members: {
      command: ({ kind }) => {
        asked.push(kind);
        return Promise.resolve(answers);
      },
    },
    changes: { byConsent: () => Promise.resolve({ done: answers.length === 0, detail: answers[0]?.refused ?? '' }) },
    coolDowns: new CoolDowns(monotonicMs),
    level: () => 'standard',
    position: () => Promise.resolve(leader === undefined ? undefined : { epoch: 0, view: 0, leader: leader() }),
    report: (response) => reports.push(notes.write('response', response).value.content),
    monotonicMs,
  });
  return { responder, reports, asked };
}

it.each([
  ['is too long, with surrogate pairs at even offsets', `${'x'.repeat(10)}${'😀'.repeat(600)}`],
  ['is too long, with surrogate pairs at odd offsets', `${'x'.repeat(11)}${'😀'.repeat(600)}`],
  ['contains a lone surrogate', 'no \ud83d'],
])(
  "the threat response service still reports its countermeasures when a member's error message %s",
  async (_, refused) => {
    const { responder, reports } = responderOf([{ node: 'n1', body: undefined, refused }]);
    await responder.onThreat(threat);
    await responder.onProof('n1', 'f'.repeat(64), 'AA');
    expect(new Set(reports.map(({ action }) => action))).toEqual(
      new Set(['limit-clients', 'watch-closely', 'isolate']),
    );
  },
);

it('the threat response service sends one rate limit command for two concurrent threats, and reports it as a countermeasure for each', async () => {
  const { responder, reports, asked } = responderOf([{ node: 'n1', body: {}, refused: undefined }]);
  await Promise.all([responder.onThreat(threat), responder.onThreat({ ...threat, id: 'another' })]);
  await responder.onThreat(threat);
  expect(asked).toEqual(['limit-clients']);
  const limits = reports.filter(({ action }) => action === 'limit-clients');
  expect(limits).toMatchObject([
    { done: true, threat: 't' },
    { done: true, threat: 'another' },
  ]);
});

it('the threat response service isolates a member once for several proofs, and again immediately after its release', async () => {
  const { responder, reports } = responderOf([]);
  const prove = (id: string): Promise<void> => responder.onProof('n1', id.repeat(64), 'AA');
  await prove('a');
  await prove('b');
  for (const isolated of [true, false]) responder.onEpoch([{ nodeId: nodeId('n1'), isolated }]);
  await prove('c');
  expect(reports.map(({ proof }) => proof?.[0])).toEqual(['a', 'c']);
});

describe('the threat response service, when the leader is slow,', () => {
  const SECOND_MS = 1_000;
  const slow = (leader: string): SuspectedThreat => ({
    ...{ id: `slow ${leader}`, certainty: 'suspected', kind: 'slow-leader', level: 'low', members: [leader] },
    ...{ reasons: [], since: 0, seen: 0, over: false, score: 0.5 },
  });

  it('requests a view change immediately, and backs off if the next leaders are slow too', async () => {
    let now = 0;
    let changes = 0;
    const leader = (): string => `n${String(changes % 4)}`;
    const did: MemberAnswer[] = ['n0', 'n1', 'n2', 'n3'].map((node) => ({ node, body: {}, refused: undefined }));
    const { responder, reports } = responderOf(did, () => now, leader);
    const changedAt: number[] = [];
    for (; now < 3_600 * SECOND_MS; now += 5 * SECOND_MS) {
      await responder.onThreat(slow(leader()));
      if (reports.length > changes) changedAt.push(now / SECOND_MS);
      changes = reports.length;
    }
    expect(changedAt).toEqual([0, 60, 180, 420, 900, 1_380, 1_860, 2_340, 2_820, 3_300]);
  });

  it('requests a view change again after 5 s if at most f non-leader members accepted the first request', async () => {
    let now = 0;
    const answers: MemberAnswer[] = [
      ...['n0', 'n1'].map((node) => ({ node, body: {}, refused: undefined })),
      ...['n2', 'n3'].map((node) => ({ node, body: undefined, refused: 'it changed its view on request already' })),
    ];
    const { responder, reports } = responderOf(
      answers,
      () => now,
      () => 'n0',
    );
    await responder.onThreat(slow('n0'));
    now = 5 * SECOND_MS;
    await responder.onThreat(slow('n0'));
    expect(reports.map(({ action, done }) => [action, done])).toEqual([
      ['view-change', false],
      ['view-change', false],
    ]);
  });
});
