import { patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

const SWEEPER = 'gateway/client-sweeper';
const SPEC = 'simulator/attack/client-table';
const HOLDER = 'client/state/full-client-table';

/**
 * Mutants of the rules for a full client table: how members delete old records to make room, and how they keep serving
 * known clients in the meantime.
 *
 * @type {readonly Mutant[]}
 */
export const CLIENT_TABLE = [
  {
    name: 'client-table-never-swept',
    section: '9',
    rule: 'A member orders ticks up to the next checkpoint once client records have expired.',
    patches: [patch(SWEEPER, 'if (this.dueChecks > turn + 1) this.tick();', '')],
    killers: [test(SPEC, 'also runs on a table that is not full, but only if enough records have expired')],
  },
  {
    name: 'sweeps-by-a-wrong-clock',
    section: '9',
    rule: 'A clock that is ahead causes at most one sweep that frees nothing.',
    patches: [patch(SWEEPER, 'this.logTimeOffsetMs = logTime - monotonicMs();', '')],
    killers: [test(SPEC, 'is not requested endlessly by a member whose fast clock makes records look expired')],
  },
  {
    name: 'relayed-new-client-dropped',
    section: '9',
    rule: 'An envelope that another member admitted is ordered, also when the client table is full by then.',
    patches: [
      patch(
        'member/admission',
        'this.admit(envelope, origin, this.catchUp',
        'this.refuseNewClient(envelope) ?? this.admit(envelope, origin, this.catchUp',
      ),
    ],
    killers: [test(SPEC, "causes no view change if it fills up while a new client's request is waiting to be ordered")],
  },
  {
    name: 'renewal-under-a-new-key-alone',
    section: '9',
    rule: 'A renewal does not depend on a key that the client table may refuse.',
    patches: [patch('client/state/signed-channel', '(isRecent(lane) && isRecent(usual))', 'true')],
    killers: [test(HOLDER)],
  },
  {
    name: 'holder-forgotten-between-renewals',
    section: '9',
    rule: "A lease holder renews before members drop its client record, regardless of the lease's ttl.",
    patches: [patch('client/state/leases', 'this.channel.renewalMaxMs ?? Infinity', 'Infinity')],
    killers: [test(HOLDER)],
  },
];
