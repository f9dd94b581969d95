import * as fc from 'fast-check';
import { checkEpochTable, encodeEpochTable, faultsTolerated, type Operation, type Sequence } from '@concordat/protocol';
import {
  approvedBy,
  isolateOf,
  joinOf,
  leaveOf,
  releaseOf,
  rotateOf,
  scoreOf,
  upgradeOf,
} from '@concordat/protocol/testing';
import { membershipOf, restored, tableOf, writtenBy } from '../testing/membership';
import type { ChangeResult, Membership } from './membership';

fc.configureGlobal({ ...fc.readConfigureGlobal(), numRuns: 100 });

/** A requested change, before its epoch and sequence are known. */
interface Wish {
  readonly kind: Operation['kind'] | 'epoch';
  readonly node: string;
  readonly key: string;
  readonly score: number;
  readonly f: number | undefined;
  readonly nonceStep: number;
  readonly by: readonly string[];
  readonly skip: number;
}

const nodes = fc.constantFrom('n1', 'n1', 'n1', 'n0', 'n2', 'n3', 'n4', 'a', 'b', 'c');
const wish: fc.Arbitrary<Wish> = fc.record({
  kind: fc.constantFrom(
    'join',
    'leave',
    'rotate',
    'reputation',
    'isolate',
    'release',
    'release',
    'release',
    'upgrade',
    'join',
    'epoch',
  ),
  node: nodes,
  key: fc.constantFrom('k0', 'k1', 'k2', 'k3', 'k4', 'k5', 'k6', 'k7'),
  score: fc.double({ min: 0, max: 1, noNaN: true }),
  f: fc.constantFrom(undefined, undefined, 0, 1, 2),
  nonceStep: fc.constantFrom(0, 1, 1, 1, 5),
  by: fc.constantFrom(['root'], ['root'], ['root'], ['deputy'], ['n0', 'n1', 'n2', 'n3', 'n4'], ['n0', 'n1'], ['x']),
  skip: fc.nat(3),
});

interface Step {
  readonly sequence: Sequence;
  readonly value: Uint8Array;
}
/** A request at a sequence, or the change to the next epoch. */
type Event = Step | 'epoch';

function operationOf(said: Wish, nonce: number, epoch: number, stable: number): Operation {
  const { kind, node, key, score, f } = said;
  switch (kind) {
    case 'join':
      return joinOf(nonce, node, { key, epoch, stable, initial_reputation: score, ...(f === undefined ? {} : { f }) });
    case 'rotate':
      return rotateOf(nonce, node, key, { epoch, stable });
    case 'leave':
      return leaveOf(nonce, node, f);
    case 'isolate':
      return isolateOf(nonce, node);
    case 'release':
      return releaseOf(nonce, node);
    case 'upgrade':
      return upgradeOf(nonce, node, 2 + Math.floor(score * 100));
    default:
      return scoreOf(nonce, node, score);
  }
}

/**
 * Converts the randomly generated changes into requests, filling in the epoch, sequence and nonce. Most of the
 * resulting requests are well-formed and have an unused nonce.
 */
function plan(weightedVoting: boolean, wishes: readonly Wish[]): Event[] {
  const events: Event[] = [];
  let epoch = 0;
  let sequence = 1;
  let nonce = 1;
  let boundary = 0;
  const probe = { membership: membershipOf(tableOf(5, { weightedVoting })) };
  for (const said of wishes) {
    if (said.kind === 'epoch') {
      if (boundary === 0) continue;
      events.push('epoch');
      sequence = boundary + 1;
      probe.membership = probe.membership.forNextEpoch();
      epoch++;
      boundary = 0;
      continue;
    }
    sequence = boundary === 0 ? sequence + said.skip : Math.min(boundary, sequence + said.skip);
    nonce += said.nonceStep;
    const value = approvedBy(operationOf(said, nonce, epoch, Math.max(0, sequence - said.skip)), ...said.by);
    events.push({ sequence: sequence as Sequence, value });
    probe.membership.execute(sequence as Sequence, value);
    boundary = probe.membership.boundary;
  }
  return events;
}

const schedule = fc
  .record({ weightedVoting: fc.boolean(), wishes: fc.array(wish, { minLength: 1, maxLength: 40, size: 'max' }) })
  .map(({ weightedVoting, wishes }) => ({
    table: tableOf(5, { weightedVoting }),
    events: plan(weightedVoting, wishes),
  }));

const stateOf = (membership: Membership): string =>
  `${writtenBy(membership).toHex()} ${membership.next === undefined ? '' : encodeEpochTable(membership.next).toHex()}`;

it('the random generator yields at least 10 accepted membership operations of each kind', async () => {
  const accepted = new Map<string, number>();
  await fc.assert(
    fc.property(schedule, ({ table, events }) => {
      let membership = membershipOf(table);
      for (const event of events) {
        if (event === 'epoch') membership = membership.forNextEpoch();
        else {
          const result = membership.execute(event.sequence, event.value);
          if (result.accepted) accepted.set(result.kind, (accepted.get(result.kind) ?? 0) + 1);
        }
      }
    }),
  );
  const seldom = ['join', 'leave', 'rotate', 'reputation', 'isolate', 'release', 'upgrade'].filter(
    (kind) => (accepted.get(kind) ?? 0) < 10,
  );
  expect([seldom, accepted]).toEqual([[], accepted]);
});

it('two members reach the same membership results and state, even if one restarts at any point', async () => {
  await fc.assert(
    fc.property(schedule, fc.nat(40), ({ table, events }, restartAt) => {
      let [one, other] = [membershipOf(table), membershipOf(table)];
      let current = table;
      events.forEach((event, index) => {
        if (index === restartAt) other = restored(current, writtenBy(other));
        if (event === 'epoch') {
          current = one.next!;
          [one, other] = [one.forNextEpoch(), other.forNextEpoch()];
        } else {
          // Serializing the state between requests must not affect it.
          if (index % 3 === 0) writtenBy(one);
          expect(other.execute(event.sequence, event.value)).toEqual(one.execute(event.sequence, event.value));
        }
        expect(stateOf(other)).toBe(stateOf(one));
      });
    }),
  );
});

it('after random membership operations, the configuration of the next epoch is valid, with n >= 3f + 1 and at most f members excluded from voting', async () => {
  await fc.assert(
    fc.property(schedule, ({ table, events }) => {
      let membership = membershipOf(table);
      let current = table;
      for (const event of events) {
        if (event === 'epoch') {
          current = membership.next!;
          membership = membership.forNextEpoch();
          continue;
        }
        const before = stateOf(membership);
        const result: ChangeResult = membership.execute(event.sequence, event.value);
        const { next } = membership;
        expect(result.accepted).toBe(result.reason === '');
        if (next !== undefined) {
          checkEpochTable(next);
          expect(next.epoch).toBe(current.epoch + 1);
          expect(next.f).toBeLessThanOrEqual(faultsTolerated(next.members.length));
          expect(next.members.filter(({ isolated }) => isolated).length).toBeLessThanOrEqual(next.f);
          expect(next.baseSequence % next.checkpointInterval).toBe(0);
          expect(next.baseSequence).toBe(membership.boundary);
        }
        if (result.accepted) {
          expect(result.boundary).toBe(membership.boundary);
          expect(stateOf(membership)).not.toBe(before);
        }
      }
    }),
  );
});

it('a replayed membership request never changes the state, in the same or a later epoch', async () => {
  await fc.assert(
    fc.property(schedule, ({ table, events }) => {
      let membership = membershipOf(table);
      const executed: Step[] = [];
      for (const event of events) {
        if (event === 'epoch') {
          membership = membership.forNextEpoch();
          continue;
        }
        membership.execute(event.sequence, event.value);
        executed.push(event);
        const state = stateOf(membership);
        for (const { value } of executed) {
          expect(membership.execute(event.sequence, value).accepted).toBe(false);
          expect(stateOf(membership)).toBe(state);
        }
      }
    }),
    { numRuns: 30 },
  );
});
