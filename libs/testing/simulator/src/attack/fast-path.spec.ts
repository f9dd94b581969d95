import { envelopeOf, testCommittee } from '@concordat/consensus/testing';
import { NULL_DIGEST, type LastVote, type Signed, type ViewChange } from '@concordat/protocol';
import { Cluster, type Filter } from './cluster';

const fastSwarm = (): Cluster => new Cluster(4, { committee: testCommittee(4, { protocol: 2 }) }).run(50);
const request = (name: string) => envelopeOf(name, { expiresAt: 100_000 });
const firstOf = (swarm: Cluster, index: number) => swarm.node(index).blocks[0]?.certificate;
const said = (swarm: Cluster, index: number, kind: Signed['kind'], view: number): Signed | undefined =>
  swarm.node(index).signed.findLast((message) => message.kind === kind && message.view === view);

/**
 * Returns a network filter that delivers all STATUS messages. Any other message is delivered only if `rules` has a
 * function for its kind, and that function returns true.
 */
const only =
  (rules: Partial<Record<Signed['kind'], Filter>>): Filter =>
  (from, to, message) =>
    message.kind === 'status' || rules[message.kind]?.(from, to, message) === true;
const without =
  (member: number): Filter =>
  (from, to) =>
    from !== member && to !== member;

/**
 * Makes every later VIEW-CHANGE of the Byzantine member contain only the certificates and votes that the callback
 * returns.
 */
function lie(swarm: Cluster, liar: number, told: (view: number) => Partial<ViewChange> = () => ({})): void {
  swarm.node(liar).falsify = (draft) =>
    draft.kind === 'viewChange' ? { ...draft, prepared: [], votes: [], ...told(draft.view) } : draft;
}

function runUntil(swarm: Cluster, isDone: () => boolean): void {
  for (let ms = 0; ms < 20_000 && !isDone(); ms++) swarm.run(1);
  expect(isDone()).toBe(true);
}

/**
 * Disconnects `decider`, the only member that has decided the first sequence. Expects the other honest members to
 * decide the same batch.
 */
function expectKept(swarm: Cluster, decider: number, liar: number): void {
  const others = [0, 1, 2, 3].filter((index) => index !== decider && index !== liar);
  expect(others.map((index) => firstOf(swarm, index))).toEqual([undefined, undefined]);
  // Keep dropping the votes of earlier views, so that only a view change can recover the decision.
  const { view: last } = swarm.node(decider).replica.state();
  swarm.filter = (from, to, message) =>
    without(decider)(from, to, message) &&
    (message.view > last || !['prepare', 'commit', 'newView'].includes(message.kind));
  for (const index of [...others, liar]) swarm.submit(index, request('later'));
  runUntil(swarm, () => others.every((index) => firstOf(swarm, index) !== undefined));
  for (const index of others) expect(firstOf(swarm, index)?.digest).toBe(firstOf(swarm, decider)?.digest);
}

describe('the PBFT fast path (deciding on unanimous PREPAREs)', () => {
  it('needs no COMMITs while all members are up, and slows only the first three decisions after a member crashes', () => {
    const [fast, plain] = [fastSwarm(), new Cluster(4).run(50)];
    const timeOf = (swarm: Cluster, name: string): number => {
      const [start, before] = [swarm.now, swarm.node(0).blocks.length];
      swarm.submit(0, request(name));
      runUntil(swarm, () => swarm.node(0).blocks.length > before);
      const tookMs = swarm.now - start;
      swarm.run(10);
      return tookMs;
    };
    expect(timeOf(fast, 'a')).toBe(timeOf(plain, 'a') - 1);
    expect(fast.nodes.flatMap(({ signed }) => signed).filter(({ kind }) => kind === 'commit')).toEqual([]);
    for (const swarm of [fast, plain]) swarm.crash(3);
    const lostMs = ['b', 'c', 'd', 'e', 'f'].map((name) => timeOf(fast, name) - timeOf(plain, name));
    expect(lostMs.map((ms) => ms > 0)).toEqual([true, true, true, false, false]);
  });

  it('preserves a decided batch in a view change even if a Byzantine member presents an older certificate for another batch', () => {
    const swarm = fastSwarm();
    // View 0: only the Byzantine member 3 prepares a batch, which member 1 never sees.
    swarm.filter = only({ prePrepare: without(1), prepare: (_, to) => to === 3 });
    swarm.submit(0, request('old'));
    swarm.run(20);
    const prepared = swarm.node(3).records.flatMap((record) => (record.kind === 'prepared' ? record.certificate : []));
    expect(prepared).toHaveLength(1);
    // View 1: member 3 hides its certificate. All members vote for another batch, but only member 0 receives the votes.
    lie(swarm, 3);
    swarm.filter = only({
      viewChange: (_, __, { sender }) => sender !== 0,
      newView: () => true,
      fetch: () => true,
      prePrepare: (_, __, { view }) => view === 1,
      prepare: (_, to, { view }) => view === 1 && to === 0,
    });
    for (const index of [2, 3]) swarm.node(index).giveUp(0);
    swarm.run(20).submit(1, request('new'));
    runUntil(swarm, () => firstOf(swarm, 0) !== undefined);
    const { view, sequence, digest } = firstOf(swarm, 0)!;
    expect([view, digest === prepared[0]?.digest]).toEqual([1, false]);
    lie(swarm, 3, () => ({ prepared, votes: [{ view: 0, sequence, digest } as LastVote] }));
    expectKept(swarm, 0, 3);
  });

  it('does not let a Byzantine member overturn a committed batch by claiming a later vote for another batch', () => {
    const swarm = fastSwarm();
    // The Byzantine member 0 leads, and sends the null batch to member 2. Only member 1 receives the COMMITs for the
    // real batch.
    swarm.filter = only({ prePrepare: without(2), prepare: without(2), commit: (_, to) => to === 1 });
    swarm.submit(0, request('a'));
    runUntil(swarm, () => firstOf(swarm, 1) !== undefined);
    const { view, sequence } = firstOf(swarm, 1)!;
    swarm.inject(2, swarm.signAs(0, { kind: 'prePrepare', view, sequence, digest: NULL_DIGEST, batch: undefined }));
    expect(said(swarm, 2, 'prepare', 0)?.digest).toBe(NULL_DIGEST);
    lie(swarm, 0, (asked) => ({ votes: [{ view: asked - 1, sequence, digest: NULL_DIGEST } as LastVote] }));
    expectKept(swarm, 1, 0);
  });

  it('preserves a decided batch across two view changes, even if only one follower received the first NEW-VIEW', () => {
    const swarm = fastSwarm();
    // Only member 1 receives all PREPAREs. Member 1 then starts view 1, but only member 2 receives the NEW-VIEW.
    swarm.filter = only({ prePrepare: () => true, prepare: (_, to) => to === 1 });
    swarm.submit(0, request('a'));
    runUntil(swarm, () => firstOf(swarm, 1) !== undefined);
    lie(swarm, 0);
    swarm.filter = only({ viewChange: () => true, newView: (_, to) => to === 2 });
    for (const index of [2, 3]) swarm.node(index).giveUp(0);
    swarm.run(20);
    expect([said(swarm, 2, 'prepare', 1)?.digest, said(swarm, 3, 'prepare', 1)]).toEqual([
      firstOf(swarm, 1)?.digest,
      undefined,
    ]);
    expectKept(swarm, 1, 0);
  });

  it('preserves a batch that only one member decided, even if all other members restart right after sending their PREPAREs', () => {
    const swarm = fastSwarm();
    swarm.filter = only({ prePrepare: () => true, prepare: (_, to) => to === 0 });
    swarm.submit(0, request('a'));
    runUntil(swarm, () => firstOf(swarm, 0) !== undefined);
    for (const index of [1, 2, 3]) swarm.restart(index, index === 2);
    expectKept(swarm, 0, 3);
  });
});
