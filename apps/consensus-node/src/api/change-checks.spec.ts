import { setImmediate as nextTurn } from 'node:timers/promises';
import { CHECKED_METADATA } from '@concordat/api';
import { type KeyPair, signatureSuite } from '@concordat/crypto';
import {
  encodeSystemRequest,
  type MemberChange,
  type Operation,
  sequence,
  type SystemRequest,
  toBase64Url,
  utf8Bytes,
} from '@concordat/protocol';
import { encodeStateRequest } from '@concordat/shared-state';
import { createJob } from '../load/member-load';
import { NodeSurvey } from '../member/node-survey';
import { approvalBy, proven } from '../testing/changes';
import { FakeMember, MEMBER_KEYS, OPERATOR } from '../testing/fake-member';
import { ChangeChecks, CHECKED_REQUESTS_MAX } from './change-checks';

const NEXT_KEY = signatureSuite('ed25519').generate();
const REFUSED = { status: 409, code: 'WOULD_LOSE_QUORUM' };
const ISOLATION = { kind: 'isolate', node_id: 'n2', proof: 'AQ' } as const;
const SCORE = { kind: 'reputation', node_id: 'n2', behavior_score: 1, reason: '' } as const;
let member: FakeMember;
let checks: ChangeChecks;

beforeEach(() => {
  member = new FakeMember();
  checks = new ChangeChecks(member);
});

const rotationOf = (node: string): MemberChange => ({ kind: 'rotate', ...proven(member.swarmId, node, NEXT_KEY) });
function signed(change: MemberChange, keys: readonly KeyPair[] = [OPERATOR]): SystemRequest {
  const operation = { ...change, nonce: 1 } as Operation;
  return { operation, approvals: keys.map((key) => approvalBy(member.swarmId, operation, key)) };
}
const approvalOf = (change: MemberChange, metadata = '') => ({
  category: 'state' as const,
  value: encodeStateRequest({ op: 'approve_change', change, revision: 0, expires_at: 0, key: 'AA', signature: 'AA' }),
  metadata: utf8Bytes(metadata),
});

describe('who could vote after a change', () => {
  it.each<[string, object]>([
    ['has halted', { status: 'halted' }],
    ['runs with another genesis', { swarm_id: '0'.repeat(64) }],
    ['does not respond', { protocol: 'newest' }],
    ['supports only protocol 1', { protocol: 1 }],
    ['does not have the key', { public_keys: [] }],
  ])('excludes a member that %s, although its heartbeats arrive', async (reason, health) => {
    member.healthOf = { n3: health };
    const { after } = await checks.preview({ change: SCORE });
    expect(after?.not_voting).toEqual([{ node_id: 'n3', reason: expect.stringContaining(reason) as string }]);
  });

  it('excludes a member that responds, but whose signed messages do not arrive', async () => {
    member.reachable = [0, 2];
    member.healthOf = { n3: { public_keys: [toBase64Url(MEMBER_KEYS[3]!.publicKey)] } };
    expect((await checks.preview({ change: SCORE })).warning).toContain('n3 sends no signed messages');
  });

  it('includes a member that has just started, once its first message arrives', async () => {
    member.reachable = [0, 2];
    member.healthOf = { n3: { public_keys: [toBase64Url(MEMBER_KEYS[3]!.publicKey)] } };
    const checking = checks.preview({ change: SCORE });
    await nextTurn();
    member.reachable = [0, 2, 3];
    expect((await checking).warning).toBeNull();
  });

  it('includes a replaced member that waits for its new key', async () => {
    member.reachable = [0, 2];
    member.healthOf = { n3: { public_keys: [toBase64Url(NEXT_KEY.publicKey)] } };
    expect(await checks.preview({ change: rotationOf('n3') })).toMatchObject({ warning: null, after: { may_fail: 1 } });
  });

  it('considers the changes whose epoch has not begun', async () => {
    member.membership.execute(sequence(1), encodeSystemRequest(signed(rotationOf('n3'))));
    expect(await checks.preview({ change: ISOLATION })).toMatchObject({ loses_quorum: true });
  });

  it('is not determined for a change of operators, or one that the membership rules forbid', async () => {
    member.reachable = [];
    for (const change of [
      { kind: 'operators', threshold: 1 },
      { kind: 'leave', node_id: 'n9' },
    ])
      expect(await checks.preview({ change })).toEqual({ loses_quorum: false, warning: null, after: null });
    await expect(checks.preview({ change: { kind: 'leave' } })).rejects.toMatchObject({ code: 'INVALID_FIELD' });
  });

  it('costs each node one request, however many checks are open', async () => {
    const ask = jest.fn(() => Promise.resolve({}));
    const survey = new NodeSurvey(member, ask);
    const nodes = member.committee.table.members.map(({ nodeId }) => nodeId);
    await Promise.all([survey.reportsOf(nodes), survey.reportsOf(nodes)]);
    expect(ask).toHaveBeenCalledTimes(3);
    await survey.reportsOf(nodes);
    expect(ask).toHaveBeenCalledTimes(6);
  });
});

describe('while one of four members is down', () => {
  beforeEach(() => void (member.reachable = [0, 2]));

  it("refuses an operator's change that would cost the quorum, unless it is forced", async () => {
    for (const request of [signed(rotationOf('n2')), signed(ISOLATION)]) {
      await expect(checks.admitSystemRequest(request, false)).rejects.toMatchObject(REFUSED);
      expect(await checks.admitSystemRequest(request, true)).toContain('would stop the swarm');
    }
  });

  it("exempts a guard's isolation, but no other change that the members have approved", async () => {
    expect(await checks.admitSystemRequest(signed(ISOLATION, MEMBER_KEYS), false)).toBeUndefined();
    await expect(checks.admitSystemRequest(signed(rotationOf('n2'), MEMBER_KEYS), false)).rejects.toMatchObject(
      REFUSED,
    );
  });

  it('refuses such a change in an envelope, unless its sender has checked it', async () => {
    const system = {
      category: 'system',
      value: encodeSystemRequest(signed(ISOLATION)),
      metadata: utf8Bytes(''),
    } as const;
    for (const request of [system, approvalOf(ISOLATION)])
      await expect(checks.admitRequests([approvalOf(SCORE), request])).rejects.toMatchObject(REFUSED);
    await checks.admitRequests([approvalOf(SCORE), approvalOf(ISOLATION, CHECKED_METADATA)]);
  });

  it('continues a checked call at the expense of its caller', async () => {
    const job = createJob('submit_state', 'normal', { party: 'n1', client: 'payer', instance: '' });
    const { survey } = new FakeMember();
    jest
      .spyOn(member.survey, 'reportsOf')
      .mockImplementation((nodes) => nextTurn().then(() => survey.reportsOf(nodes)));
    await member.load.thread.enter(job);
    await checks.admitRequests([approvalOf(SCORE)]);
    expect(member.load.job.flow).toEqual(job.flow);
  });

  it('checks a limited number of changes in one envelope', async () => {
    const requests = [...Array.from({ length: CHECKED_REQUESTS_MAX }, () => approvalOf(SCORE)), approvalOf(ISOLATION)];
    await checks.admitRequests(requests);
    await expect(checks.admitRequests(requests.slice(1))).rejects.toMatchObject(REFUSED);
  });
});
