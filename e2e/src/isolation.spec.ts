import { join } from 'node:path';
import { readKeyFile, verifierPrimitives } from '@concordat/crypto';
import { connectBus, type NatsBus } from '@concordat/nats';
import { subjectsOf, type Committee, type EngineName, type View } from '@concordat/protocol';
import { until } from '@concordat/until';
import { sequenceOf, signersOf } from './testing/certificates';
import { Changes } from './testing/changes';
import { concordat } from './testing/command-line';
import { Liar } from './testing/liar';
import { metric } from './testing/metrics';
import { type MemberProcess, Swarm } from './testing/swarm';
import { epochsOf, executedEverywhere } from './testing/swarm-checks';
import { REQUEST_TIMEOUT_MS } from './testing/timeouts';
import { VotingLiar } from './testing/voting-liar';

interface Entry {
  readonly id: string;
  readonly node_id: string;
  readonly epoch: number;
}

const LIAR = 'node-3';
const OTHER_LIAR = 'node-2';
const VOTERS = ['node-0', 'node-1', 'node-2'];
const primitives = verifierPrimitives('ed25519');

describe.each<EngineName>(['pbft', 'hotstuff'])('excluding proven Byzantine members from voting, with %s', (engine) => {
  let swarm: Swarm;
  let changes: Changes;
  let bus: NatsBus;
  const liars: { close(): Promise<void> }[] = [];
  let cli: (...args: string[]) => ReturnType<typeof concordat>;

  beforeAll(async () => {
    // Use slow heartbeats, so that the members replace a frozen PBFT leader before that leader has missed three
    // heartbeats. After three missed heartbeats, the members would report that they have no quorum.
    const environment = { STATUS_INTERVAL_MS: engine === 'pbft' ? '2000' : '500', PHASE_TIMEOUT_MS: '1500' };
    swarm = await Swarm.start({ timeouts: 'production', engine, checkpointInterval: 8, environment });
    changes = new Changes(swarm);
    bus = await connectBus({ url: swarm.nats.url, name: 'e2e' });
    const where = ['--genesis', join(swarm.folder, 'genesis.json'), '--server', swarm.member(0).url];
    cli = (...args) => concordat(...args, ...where);
  });

  afterAll(async () => {
    for (const liar of liars) await liar.close();
    await bus.close();
    await swarm.stop();
  });

  const keyOf = (name: string) => readKeyFile(join(swarm.folder, name, 'key.json'));
  const proofsAt = async (member: MemberProcess, query = ''): Promise<Entry[]> =>
    (await member.get(`/api/v1/evidence${query}`)).body['evidence'] as Entry[];

  /**
   * Signs contradictory messages with a member's key in the current epoch, and waits until the honest members have
   * evidence.
   */
  async function lie(name: string): Promise<number> {
    const epochs = await epochsOf(swarm, swarm.member(0), primitives);
    const { epoch } = epochs.newest;
    const liar = await Liar.connect(swarm, name, keyOf(name));
    liars.push(liar);
    const { body } = await swarm.member(0).get('/api/v1/cluster/status');
    const at = Number(body['executed_sequence']) + 4;
    if (engine === 'pbft') liar.equivocate(epochs.newest, at, 1, Number(body['current_view']));
    else liar.equivocateAbove(epochs.newest, await metric(swarm.member(0), 'consensus_view'), at);
    await until(`${name} is proven to lie in epoch ${String(epoch)}`, async () => {
      const found = await Promise.all([0, 1].map((index) => proofsAt(swarm.member(index), `?node_id=${name}`)));
      return found.every((proofs) => proofs.some((proof) => proof.epoch === epoch));
    });
    // A member's votes do not count in the views in which it equivocated, so advance past those views. Otherwise a
    // second Byzantine member could lose its votes in the same views, and no quorum could form.
    if (engine === 'hotstuff') for (let n = 0; n < 4; n++) await swarm.member(0).decide({ after: name, n });
    return epoch;
  }

  async function isInForce(epoch: number, isolated: readonly string[]): Promise<void> {
    for (const member of swarm.members)
      await until(`${member.name} is in epoch ${String(epoch)}`, async () => {
        const { body } = await member.get('/api/v1/cluster/status');
        if (body['epoch'] !== epoch) return undefined;
        const nodes = body['node_statuses'] as { node_id: string; isolated: boolean }[];
        const shape = [body['total_nodes'], body['byzantine_threshold'], body['quorum']];
        expect(shape).toEqual([4, 1, 3]);
        expect(nodes.filter((node) => node.isolated).map(({ node_id: node }) => node)).toEqual(isolated);
        return true;
      });
  }

  /**
   * Waits until the newest HotStuff block is certified, because no member can propose before then. The newest block is
   * three sequences after the last decided block. Returns the leader.
   */
  const idleLeader = (liar: VotingLiar, committee: Committee, decided: number): Promise<number> =>
    until('the newest block is certified', async () => {
      const views = await Promise.all([0, 1, 2].map((index) => metric(swarm.member(index), 'consensus_view')));
      const newest = Math.max(...views);
      return liar.votedFor.has(decided + 3) && newest > liar.votedIn ? committee.leaderOf(newest as View) : undefined;
    });

  /** Forces several PBFT view changes, and returns the successive leaders. */
  async function successors(): Promise<string[]> {
    const leaders: string[] = [];
    const viewOf = async (): Promise<number> => metric(swarm.member(0), 'consensus_view');
    await swarm.decideEverywhere('catch up');
    const from = await viewOf();
    while ((await viewOf()) < from + 4) {
      const leader = await swarm.leader();
      const witnesses = [0, 1, 2].filter((index) => index !== leader).map((index) => swarm.member(index));
      const left = (): Promise<number[]> =>
        Promise.all(witnesses.map((member) => metric(member, 'byzantine_view_changes')));
      const before = await left();
      swarm.member(leader).freeze();
      const asked = witnesses[0]?.post('/api/v1/propose', { value: 'lead me' });
      await until('the others leave the view', async () =>
        (await left()).every((count, index) => count > (before[index] ?? 0)),
      );
      swarm.member(leader).thaw();
      expect(await asked).toMatchObject({ status: 200 });
      const seen = await until('a later view has a leader', async () => {
        const { body } = await (witnesses[0] ?? swarm.member(0)).get('/api/v1/health');
        return body['current_phase'] === 'idle' && body['leader_node'] !== swarm.member(leader).name
          ? String(body['leader_node'])
          : undefined;
      });
      leaders.push(seen);
      await swarm.decideEverywhere(seen);
    }
    return leaders;
  }

  /** Returns the successive HotStuff leaders of one rotation. */
  async function proposers(): Promise<string[]> {
    const leaders: string[] = [];
    bus.subscribe(subjectsOf('e2e').allConsensus, (_, subject) => {
      const [, , , sender = '', kind] = subject.split('.');
      if (kind === 'proposal' && sender !== leaders.at(-1)) leaders.push(sender);
    });
    await bus.flush();
    const hasRotated = async (): Promise<boolean> => {
      await swarm.member(0).decide('lead me');
      return new Set(leaders).size < leaders.length;
    };
    await until('a member leads again', hasRotated, 90_000);
    return leaders;
  }

  it('succeeds with evidence fetched from the API, but is refused if more than f members would be excluded', async () => {
    await lie(LIAR);
    await lie(OTHER_LIAR);
    const [entry] = await proofsAt(swarm.member(0), `?node_id=${LIAR}`);
    const { body: found } = await swarm.member(0).get(`/api/v1/evidence/${String(entry?.id)}`);
    const payload = Buffer.from(JSON.stringify({ id: entry?.id }));
    const verb = `${subjectsOf('e2e').api('evidence')}.node-0`;
    const reply = await bus.request(verb, payload, { timeoutMs: REQUEST_TIMEOUT_MS });
    expect(JSON.parse(Buffer.from(reply.bytes).toString('utf8'))).toEqual(found);
    const first = changes.ask(
      swarm.member(0),
      { kind: 'isolate', node_id: LIAR, proof: String(found['proof']) },
      '?wait=decision',
    );
    expect(await first).toMatchObject({ status: 200, body: { node_id: LIAR, quorum: 3, cluster_size: 4 } });
    await executedEverywhere(swarm, await metric(swarm.member(0), 'consensus_executed_sequence'));
    const [other] = await proofsAt(swarm.member(1), `?node_id=${OTHER_LIAR}`);
    const { body: its } = await swarm.member(1).get(`/api/v1/evidence/${String(other?.id)}`);
    // Isolating a second member would exceed the limit of f isolated members. The request must be rejected even if the
    // first isolation is still pending.
    const second = await changes.ask(swarm.member(1), {
      kind: 'isolate',
      node_id: OTHER_LIAR,
      proof: String(its['proof']),
    });
    expect(second).toMatchObject({ status: 409, body: { error: { code: 'CHANGE_REFUSED' } } });
    await isInForce(1, [LIAR]);
  });

  it("stops an excluded member's votes from counting towards a quorum", async () => {
    const epochs = await epochsOf(swarm, swarm.member(0), primitives);
    expect((await swarm.named(LIAR).get('/api/v1/health')).body).toMatchObject({ votes: false, isolated: true });
    const liar = await VotingLiar.connect(swarm, LIAR, keyOf(LIAR), epochs.newest);
    liars.push(liar);
    // The isolated member's signature may appear in a certificate, but has no weight.
    let last = 0;
    for (let n = 0; n < 3; n++) {
      const decided = await swarm.member(0).decide(n);
      expect(signersOf(decided)).toEqual(expect.arrayContaining(VOTERS));
      last = sequenceOf(decided);
    }
    const leader = engine === 'pbft' ? await swarm.leader() : await idleLeader(liar, epochs.newest, last);
    // Freeze the honest member whose turn as leader is furthest away. The test needs the other two: the current leader
    // must propose, and with HotStuff the current or the next leader must collect the votes.
    const frozen = (leader + 2) % 3;
    const awake = [leader, (leader + 1) % 3].map((index) => swarm.member(index));
    swarm.member(frozen).freeze();
    const votedBefore = liar.votedFor.size;
    const { body } = await swarm.member(leader).post('/api/v1/propose', { value: 'who votes?' });
    const id = String(body['proposal_id']);
    await until('everybody has voted who can, and nothing came of it', async () => {
      const answers = await Promise.all(awake.map((member) => member.get(`/api/v1/why?proposal_id=${id}`)));
      const weights = answers.map(({ body: why }) => (why['have'] as { weight: number }).weight);
      const needs = answers.map(({ body: why }) => why['need']);
      return liar.votedFor.size > votedBefore && Math.max(...weights) === 2 && needs.includes(3) ? true : undefined;
    });
    expect((await swarm.member(leader).get(`/api/v1/consensus/${id}`)).body['status']).toBe('active');
    swarm.member(frozen).thaw();
    const decided = await until('it is decided with the third', async () => {
      const { body: answer } = await swarm.member(leader).get(`/api/v1/consensus/${id}`);
      return answer['status'] === 'decided' ? answer : undefined;
    });
    expect(signersOf(decided)).toEqual(expect.arrayContaining(VOTERS));
    await liar.close();
  });

  it('removes an excluded member from the leader rotation', async () => {
    const leaders = engine === 'pbft' ? await successors() : await proposers();
    expect(leaders).not.toContain(LIAR);
    expect(new Set(leaders).size).toBeGreaterThan(1);
  });

  // The command line behaves the same with both engines, so test only one.
  if (engine === 'pbft')
    it('can be undone with the CLI, after which excluding the same member again requires new evidence', async () => {
      expect(await cli('member', 'release', '--node-id', LIAR)).toMatchObject({
        exitCode: 0,
        body: { status: 'effective', effective_epoch: 2 },
      });
      await isInForce(2, []);
      await until('it is among those who commit', async () =>
        signersOf(await swarm.named(LIAR).decide('count me')).includes(LIAR),
      );
      expect((await proofsAt(swarm.member(0), `?node_id=${LIAR}`)).map(({ epoch }) => epoch)).not.toContain(2);
      expect(await cli('member', 'isolate', '--node-id', LIAR)).toMatchObject({
        exitCode: 1,
        body: { error: { code: 'CHANGE_REFUSED' } },
      });
      await lie(LIAR);
      const { body: listed } = await cli('audit', 'evidence', '--node-id', LIAR);
      const newest = (listed as unknown as Entry[]).find(({ epoch }) => epoch === 2);
      const proof = join(swarm.folder, 'proof.json');
      expect(await cli('audit', 'evidence', String(newest?.id), '--out', proof)).toMatchObject({
        exitCode: 0,
        body: { holds: true, node_id: LIAR, epoch: 2 },
      });
      expect(await cli('member', 'isolate', '--node-id', LIAR, '--evidence', proof)).toMatchObject({
        exitCode: 0,
        body: { status: 'effective', effective_epoch: 3, quorum: 3 },
      });
      await isInForce(3, [LIAR]);
      expect(swarm.members.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
    });
});
