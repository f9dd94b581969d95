import { StateError, type StateErrorCode, type Ticket, type TicketChange } from '@concordat/client';
import { CliError, EXIT } from '@concordat/tooling';
import { partyId, streamOf, ticketOf } from '@concordat/tooling/testing';
import { Target } from '../discovery/target';
import { Output } from '../output/output';
import { CapturedSurroundings } from '../testing/captured';
import { Run, type RunParts } from './run-once';

/** The result of a fake `withTicket` call. `end` is set if the command ran during the call. */
interface Call {
  readonly code?: StateErrorCode;
  readonly ticket?: Ticket;
  readonly end?: number;
}

interface Case {
  readonly name: string;
  readonly from: Ticket;
  readonly waits?: Ticket[];
  readonly calls?: Call[];
  readonly watches?: (TicketChange | Error)[][];
  /** The expected exit code, or the code of the error that is rethrown. */
  readonly ends: number | StateErrorCode;
  readonly says?: string;
}

const me = partyId('r');
const [asked, granted, done] = [ticketOf(), ticketOf({ state: 'granted' }), ticketOf({ state: 'done' })];
const failed = ticketOf({ state: 'failed', reason: 'exit code 3' });
const here = ticketOf({ state: 'started', executor: me, store: 'here' });
const [elsewhere, unsure] = [{ ...here, store: 'elsewhere' }, { ...here, state: 'unsure' } as const];
const busy = { code: 'RESOURCE_BUSY', ticket: granted } as const;
const runsOn = { code: 'STILL_RUNNING', ticket: unsure } as const;
const ran = { ticket: done, end: 0 };
const freed = { revision: 20, ticket: { ...done, id: 5 } };
const against = { voter: partyId('a'), name: 'alice', approve: false, reason: 'Friday' };

const CASES: readonly Case[] = [
  { name: 'waits for approval', from: asked, waits: [granted], calls: [ran], ends: 0, says: `vote of ${partyId('a')}` },
  {
    name: "exits with the command's exit code",
    from: granted,
    calls: [{ code: 'FAILED', ticket: failed, end: 3 }],
    ends: 3,
  },
  {
    name: 'returns a recorded failure without running the command again',
    from: failed,
    ends: 3,
    says: 'is not run again',
  },
  {
    name: "prints an approver's reason for a rejection",
    from: asked,
    waits: [ticketOf({ state: 'refused', votes: [against] })],
    ends: EXIT.noLeave,
    says: 'rejects: Friday; use --again to request a new ticket',
  },
  {
    name: 'fails with HALTED while tickets are paused',
    from: granted,
    calls: [{ code: 'HALTED', ticket: granted }],
    ends: 'HALTED',
  },
  { name: 'resumes a ticket that was started with the same --store', from: here, calls: [ran], ends: 0 },
  {
    name: 'waits for a ticket that was started with another --store',
    from: elsewhere,
    waits: [failed],
    ends: 3,
    says: 'another process',
  },
  {
    name: 'waits for another process that started the command first',
    from: granted,
    calls: [{ code: 'STILL_RUNNING', ticket: here }],
    waits: [failed],
    ends: 3,
  },
  {
    name: 'waits for a command that is still running although its ticket is marked "unsure"',
    from: unsure,
    calls: [runsOn, runsOn],
    waits: [unsure, done],
    ends: 0,
    says: 'another process',
  },
  {
    name: 'reports an unknown outcome if the other process that ran the command dies',
    from: unsure,
    calls: [runsOn, { code: 'UNSURE', ticket: unsure }],
    waits: [unsure],
    ends: EXIT.unsure,
  },
  {
    name: 'returns the locally stored outcome of a ticket marked "unsure"',
    from: unsure,
    calls: [{ code: 'FAILED', ticket: failed }],
    ends: 3,
  },
  {
    name: 'reports an unknown outcome after a crash, and suggests `ticket settle`',
    from: unsure,
    calls: [{ code: 'UNSURE', ticket: unsure }],
    ends: EXIT.unsure,
    says: 'ticket settle 7',
  },
  {
    name: "returns the command's exit code even if reporting it to the swarm fails",
    from: granted,
    calls: [{ code: 'UNREPORTED', ticket: here, end: 3 }],
    ends: 3,
    says: '--once release-1',
  },
  {
    name: 'retries when a busy resource is released, or when the watch history is compacted',
    from: granted,
    calls: [busy, busy, busy, ran],
    watches: [
      [new StateError('COMPACTED', 'gone')],
      [{ revision: 19, ticket: { ...done, id: 6, resource: 'db' } }, freed],
    ],
    ends: 0,
    says: "is waiting for 'web'",
  },
];

function next<T>(script: T[]): T {
  const step = script.shift();
  if (step === undefined) throw new Error('the case has no such step');
  return step;
}

it.each(CASES)(
  '`ticket run` (runs a command once, after approval) $name',
  async ({ from, waits = [], calls = [], watches = [], ends, says = '' }) => {
    const surroundings = new CapturedSurroundings();
    const output = new Output(surroundings, false);
    const effect: { end: number | undefined } = { end: undefined };
    const parts: RunParts = {
      tickets: {
        id: me,
        policy: () => Promise.reject(new Error('no answer')),
        wait: () => Promise.resolve(next(waits)),
        list: () => Promise.resolve({ revision: 10, tickets: [], next: null }),
        watch: () => streamOf(next(watches)),
      },
      queue: () => Promise.resolve(),
      call: () => {
        const { code, ticket = from, end } = next(calls);
        effect.end = end;
        return code === undefined
          ? Promise.resolve({ ticket })
          : Promise.reject(new StateError(code, code, { ticket }));
      },
      ...{ effect, storeId: 'here', signal: new AbortController().signal, timeoutMs: 1_000, isNamed: true },
      session: { output, target: new Target() },
    };
    const ended = await new Run(parts, from).toEnd().catch((thrown: unknown) => {
      if (thrown instanceof StateError) return thrown.code;
      if (!(thrown instanceof CliError)) throw thrown;
      output.failure(thrown);
      return thrown.exitCode;
    });
    expect({ ended, left: [...waits, ...calls, ...watches] }).toEqual({ ended: ends, left: [] });
    expect(surroundings.errText).toContain(says);
  },
);
