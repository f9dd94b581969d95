import { Membership } from '@concordat/consensus';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import {
  Committee,
  createEpochTable,
  digest,
  encodeSystemRequest,
  nodeId,
  type NodeId,
  OLDEST_SERVED_PROTOCOL,
  sequence,
  subjectsOf,
  utf8Bytes,
} from '@concordat/protocol';
import { askForApprovals } from './build-migration';
import { Migration, type PeerApprovals, ROLLOUT_WAIT_MS, TURN_MS } from './migration';

const suite = signatureSuite('ed25519');
const KEYS = Array.from({ length: 4 }, () => suite.generate());
const SWARM_ID = digest('1'.repeat(64));
const verify = (key: Uint8Array, bytes: Uint8Array, signature: Uint8Array) => suite.verify(key, bytes, signature);

/** Four members with these recorded protocols. They share one log, which executes a request at once. */
function swarmOf(protocols: readonly number[], isolated?: number) {
  const members = KEYS.map(({ publicKey }, index) => ({ nodeId: nodeId(`n${index}`), publicKey, weight: 1 }));
  const founded = createEpochTable({ members });
  const table = {
    ...founded,
    members: founded.members.map((each, at) => ({ ...each, protocol: protocols[at] ?? 1, isolated: at === isolated })),
  };
  const checks = { verify, possesses: () => false, proves: () => false };
  const swarm = {
    nowMs: 0,
    committee: new Committee(table, nativeHash),
    membership: new Membership({ hash: nativeHash, swarmId: SWARM_ID, table, ...checks }),
    /** The number of further requests that the log executes before it loses the rest. */
    room: Infinity,
    submitted: [] as { by: string; accepted: boolean }[],
    /** The responses of the members that do not run this release, or that lie. */
    faulty: {} as Record<string, PeerApprovals>,
    log: jest.fn(),
    migrations: [] as Migration[],
    start() {
      swarm.migrations = KEYS.map(({ publicKey, privateKey }, index) => {
        return new Migration({
          nodeId: nodeId(`n${index}`),
          swarmId: SWARM_ID,
          committee: () => swarm.committee,
          state: () => ({ membersNonce: swarm.membership.membersNonce, next: swarm.membership.next }),
          signer: () => ({ publicKey, sign: suite.prepareSigner(privateKey) }),
          verify,
          ask: (node) =>
            Promise.resolve(swarm.faulty[node] ?? swarm.at(Number(node[1])).signatures(OLDEST_SERVED_PROTOCOL)),
          order(_, value) {
            if (swarm.room-- > 0)
              swarm.submitted.push({
                by: `n${index}`,
                ...swarm.membership.execute(sequence(swarm.committee.table.baseSequence + 1), value),
              });
            return Promise.resolve();
          },
          monotonicMs: () => swarm.nowMs,
          logger: { info: swarm.log },
        });
      });
    },
    at: (index: number) => swarm.migrations[index] as Migration,
    async after(ms: number, order = [3, 2, 1, 0]) {
      swarm.nowMs += ms;
      for (const index of order) if (!(`n${index}` in swarm.faulty)) await swarm.at(index).check();
    },
    recorded: () => swarm.membership.newest.members.map(({ protocol }) => protocol),
    endEpoch() {
      swarm.committee = new Committee(swarm.membership.newest, nativeHash);
      swarm.membership = swarm.membership.forNextEpoch();
    },
  };
  swarm.start();
  return swarm;
}

it.each([1, 2, 3, 4, 5])('one member submits the upgrades of all members from protocol %i', async (protocol) => {
  const swarm = swarmOf([protocol, protocol, protocol, protocol]);
  await swarm.after(0);
  expect(swarm.recorded()).toEqual([6, 6, 6, 6]);
  expect(swarm.submitted).toMatchObject(Array.from({ length: 4 }, () => ({ by: 'n0', accepted: true })));
  await swarm.after(TURN_MS);
  expect(swarm.at(1).status?.message).toBe(
    `this member serves no calls until the swarm has migrated from protocol ${protocol} to protocol 6: the members are ending the old epoch`,
  );
  swarm.endEpoch();
  await swarm.after(TURN_MS, [1, 1]);
  expect(swarm.at(1).status).toBeUndefined();
  expect(swarm.log.mock.calls).toEqual([[{ epoch: 1, protocol: 6 }, 'the swarm has migrated']]);
  expect(swarm.submitted).toHaveLength(4);
});

it.each([6, 7])('a swarm on protocol %i is left alone', async (protocol) => {
  const swarm = swarmOf([protocol, protocol, protocol, protocol]);
  await swarm.after(ROLLOUT_WAIT_MS);
  expect([swarm.at(0).status, swarm.at(0).signatures(6), swarm.submitted]).toEqual([undefined, [], []]);
  expect(swarm.log).not.toHaveBeenCalled();
});

it('keeps the protocols of a half-finished upgrade', async () => {
  const swarm = swarmOf([7, 2, 6, 5]);
  await swarm.after(0);
  expect(swarm.recorded()).toEqual([7, 6, 6, 6]);
  expect(swarm.submitted.map(({ accepted }) => accepted)).toEqual([true, true]);
});

it('does not wait for a member that is down', async () => {
  const swarm = swarmOf([3, 3, 3, 3]);
  swarm.faulty = { n0: 'no-response' };
  await swarm.after(0);
  expect(swarm.recorded()).toEqual([6, 6, 6, 6]);
});

it('does not ask an isolated member, and upgrades it too', async () => {
  const swarm = swarmOf([3, 3, 3, 3], 0);
  swarm.faulty = { n0: 'older-release' };
  await swarm.after(0);
  expect(swarm.recorded()).toEqual([6, 6, 6, 6]);
});

it.each([
  ['no-response', false],
  ['older-release', true],
] as const)('without a quorum, names the missing members (%s)', async (response, awaitsRollout) => {
  const swarm = swarmOf([3, 3, 3, 3]);
  swarm.faulty = { n1: response, n3: 'no-response' };
  for (let waits = 0; waits < 3; waits++) await swarm.after(ROLLOUT_WAIT_MS);
  expect(swarm.submitted).toEqual([]);
  expect(swarm.at(0).status).toEqual({ message: expect.stringContaining('lacks n1, n3.') as string, awaitsRollout });
});

it('waits for a running member of an older release until it is replaced', async () => {
  const swarm = swarmOf([5, 5, 5, 5]);
  swarm.faulty = { n0: 'older-release' };
  await swarm.after(0);
  await swarm.after(ROLLOUT_WAIT_MS - 1_000);
  expect(swarm.submitted).toEqual([]);
  expect(swarm.at(1).status).toEqual({
    message: expect.stringContaining('it waits up to 60 s for n0 to start with this release') as string,
    awaitsRollout: true,
  });
  swarm.faulty = {};
  await swarm.after(500);
  expect(swarm.recorded()).toEqual([6, 6, 6, 6]);
});

it('a member that claims an older release only delays the migration', async () => {
  const swarm = swarmOf([5, 5, 5, 5]);
  swarm.faulty = { n0: 'older-release' };
  await swarm.after(0);
  await swarm.after(ROLLOUT_WAIT_MS);
  expect(swarm.recorded()).toEqual([6, 6, 6, 6]);
  expect(swarm.at(1).status?.awaitsRollout).toBe(false);
});

it('a liar that submits one upgrade at a time does not restart the wait', async () => {
  const swarm = swarmOf([5, 5, 5, 5]);
  swarm.faulty = { n0: 'older-release' };
  await swarm.after(0);
  const operation = { kind: 'upgrade', nonce: 1, node_id: nodeId('n0'), protocol: 6 } as const;
  const approvals = KEYS.slice(1).map(({ publicKey }, at) => {
    return { publicKey, signature: swarm.at(at + 1).signatures(6)[0] as Uint8Array };
  });
  swarm.membership.execute(sequence(1), encodeSystemRequest({ operation, approvals }));
  await swarm.after(ROLLOUT_WAIT_MS - 1_000);
  expect(swarm.recorded()).toEqual([6, 5, 5, 5]);
  await swarm.after(1_000);
  expect(swarm.recorded()).toEqual([6, 6, 6, 6]);
});

it.each<[string, (own: readonly Uint8Array[]) => readonly Uint8Array[]]>([
  ['in another order', (own) => own.toReversed()],
  ['for only some upgrades', (own) => own.slice(0, 3)],
  ['that are too short', (own) => own.map((each) => each.slice(1))],
])('signatures %s do not count towards the quorum', async (_, forge) => {
  const swarm = swarmOf([4, 4, 4, 4]);
  swarm.faulty = { n0: 'no-response', n3: forge(swarm.at(3).signatures(6)) };
  await swarm.after(0);
  await swarm.after(ROLLOUT_WAIT_MS);
  expect(swarm.submitted).toEqual([]);
});

it('the next member submits the upgrades if the first approves but does not submit', async () => {
  const swarm = swarmOf([4, 4, 4, 4]);
  swarm.faulty = { n0: swarm.at(0).signatures(6) };
  await swarm.after(0);
  expect(swarm.submitted).toEqual([]);
  await swarm.after(TURN_MS);
  expect(swarm.submitted).toMatchObject(Array.from({ length: 4 }, () => ({ by: 'n1', accepted: true })));
});

it.each([false, true])('continues after a crash between two upgrades (the epoch has ended: %s)', async (hasEnded) => {
  const swarm = swarmOf([2, 2, 2, 2]);
  swarm.room = 2;
  await swarm.after(0);
  expect(swarm.recorded()).toEqual([6, 6, 2, 2]);
  if (hasEnded) swarm.endEpoch();
  swarm.room = Infinity;
  swarm.start();
  await swarm.after(0);
  expect(swarm.recorded()).toEqual([6, 6, 6, 6]);
});

it('approves no other protocol', () => {
  expect(() => swarmOf([2, 2, 2, 2]).at(0).signatures(7)).toThrow('this release migrates only to protocol 6');
});

it.each<[string, object | number | Error, PeerApprovals]>([
  ['signatures', { signatures: ['AQI'] }, [Uint8Array.of(1, 2)]],
  ['the epoch chain', { format: 'concordat.epochs.v1' }, 'older-release'],
  ['a rejected field', 400, 'older-release'],
  ['an overloaded member', 503, 'no-response'],
  ['a malformed signature', { signatures: ['*'] }, 'no-response'],
  ['a timeout', new Error('timeout'), 'no-response'],
])('classifies the response of a peer: %s', async (_, response, expected) => {
  const request = jest.fn(() => {
    if (response instanceof Error) return Promise.reject(response);
    const error = typeof response === 'number' ? { error: { status: response, message: 'refused' } } : {};
    return Promise.resolve({ bytes: utf8Bytes(JSON.stringify(response)), ...error });
  });
  expect(await askForApprovals({ request }, 'swarm', 'n1' as NodeId)).toEqual(expected);
  expect(request.mock.calls).toMatchObject([[subjectsOf('swarm').api('cluster.epochs', 'n1'), {}, {}]]);
});
