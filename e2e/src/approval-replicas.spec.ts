import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { connect } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { Random } from '@concordat/simulator';
import { payer, postgres, python, swarm, useBank } from './testing/bank';
import { type ExecutorPlan, spawnExecutor } from './testing/database-executor';
import { SEED } from './testing/seed';

useBank();

/** All customers use the same invoice numbers. */
const ACTIONS = Array.from({ length: 200 }, (_, index) => `customer-${index % 4}/${Math.floor(index / 4)}`);
const CONCURRENT_CALLS = 4;

/** An output line of a replica. */
interface ReplicaEvent {
  readonly event: 'began' | 'paid' | 'ended' | 'returned' | 'threw';
  readonly action: string;
  readonly receipt?: string;
  readonly code?: string;
  readonly ticket?: number;
}

/** Runs the replicas, and acts as their bank and as the person who settles interrupted payments. */
class Deployment {
  readonly payments: ReplicaEvent[] = [];
  readonly results: ReplicaEvent[] = [];
  readonly errors: string[] = [];
  readonly settledAsDone = new Set<string>();
  readonly counts = { kills: 0, killedBeforePaying: 0, killedAfterPaying: 0, done: 0, no_effect: 0 };
  private readonly settled = new Set<number>();

  constructor(private readonly kind: string) {}

  /** Restarts a replica until it has returned a result for every action. */
  async runReplica(language: ExecutorPlan['language'], random: Random): Promise<void> {
    const open = new Set(ACTIONS);
    while (open.size > 0 && this.errors.length === 0) await this.runUntilKilled(language, open, random);
  }

  private async runUntilKilled(language: ExecutorPlan['language'], open: Set<string>, random: Random): Promise<void> {
    const home = mkdtempSync(join(swarm.folder, 'disk-'));
    const child = spawnExecutor('approval-replica', swarm, python, {
      language,
      driver: 'pool',
      place: postgres.url,
      home,
    });
    const closed = once(child, 'close');
    let log = '';
    child.stderr.on('data', (chunk) => (log += String(chunk)));
    const queue = [...open];
    const callNext = (count: number): void => {
      for (const action of queue.splice(0, count)) child.stdin.write(`${JSON.stringify(this.callOf(action))}\n`);
    };
    const effects = new Map<string, ReplicaEvent['event']>();
    let stepsLeft = random.between(1, 60);
    callNext(CONCURRENT_CALLS);
    for await (const line of createInterface({ input: child.stdout })) {
      const seen = JSON.parse(line) as ReplicaEvent;
      const { event, action } = seen;
      if (event === 'paid') this.payments.push(seen);
      if (event === 'returned' || event === 'threw') {
        open.delete(action);
        if (event === 'returned' || seen.code === 'RESULT_UNAVAILABLE') this.results.push(seen);
        else {
          await this.handleError(seen).catch((thrown: unknown) => this.errors.push(String(thrown)));
          open.add(action);
          queue.push(action);
        }
        if (open.size === 0 || this.errors.length > 0) child.stdin.end();
        else callNext(1);
      } else {
        effects.set(action, event);
        if (--stepsLeft === 0) child.kill('SIGKILL');
      }
    }
    await closed;
    if (child.killed) this.counts.kills++;
    else if (child.exitCode !== 0) this.errors.push(log);
    for (const last of effects.values()) {
      if (last === 'began') this.counts.killedBeforePaying++;
      if (last === 'paid') this.counts.killedAfterPaying++;
    }
  }

  /** Half of the actions have a key, and the others use the default key. */
  private callOf(action: string): object {
    const [customer, invoice] = action.split('/');
    const identity = Number(invoice) % 2 === 0 ? { key: action } : { repeat: false };
    return { action, args: { customer, invoice }, options: { kind: this.kind, cost: 1, ...identity } };
  }

  private async handleError({ action, code = '', ticket }: ReplicaEvent): Promise<void> {
    if (['STILL_WAITING', 'STILL_RUNNING'].includes(code)) return;
    if (code !== 'UNSURE' || ticket === undefined) throw new Error(`${action}: ${code}`);
    if (this.settled.has(ticket)) return;
    this.settled.add(ticket);
    const outcome = this.payments.some((payment) => payment.action === action) ? 'done' : 'no_effect';
    if (outcome === 'done') this.settledAsDone.add(action);
    this.counts[outcome]++;
    await payer.tickets.finish(ticket, { outcome });
  }
}

/** Sets a policy that requires one vote, and approves every ticket of the kind while `work` runs. */
async function approving(kind: string, work: () => Promise<unknown>): Promise<void> {
  const servers = swarm.members.map(({ url }) => url);
  const operator = await connect({
    servers,
    genesis: genesisToJson(swarm.genesis),
    privateKey: swarm.operator.privateKey,
  });
  const { tickets } = operator;
  const replicas = [payer.tickets.id!];
  const roles = { requesters: replicas, executors: replicas, approvers: [{ id: tickets.id! }] };
  await tickets.setPolicy({ name: kind, kinds: [kind], ...roles, rule: 1, receipt_ms: 600_000 });
  const { revision: after } = await tickets.list({ kind });
  const vote = async (): Promise<void> => {
    for await (const change of tickets.watch({ kind, after }))
      if ('ticket' in change && change.ticket.state === 'asked') await tickets.vote(change.ticket, true);
  };
  await Promise.race([vote(), work()]).finally(() => operator.close());
}

it.each([
  ['TypeScript', 'TypeScript'],
  ['TypeScript', 'Python'],
] as const)(
  `a %s and a %s replica on PostgreSQL with empty disks pay 200 approved invoices once each under random kills (CONCORDAT_SEED=${SEED})`,
  async (first, second) => {
    const kind = `payout-${first}-${second}`;
    const deployment = new Deployment(kind);
    const random = new Random(SEED);
    await approving(kind, () => Promise.all([first, second].map((each) => deployment.runReplica(each, random.fork()))));

    const { payments, results, errors, counts, settledAsDone } = deployment;
    process.stderr.write(`${kind}: ${JSON.stringify(counts)}\n`);
    expect(errors).toEqual([]);
    expect(payments.map(({ action }) => action).sort()).toEqual([...ACTIONS].sort());
    const receipts = new Map(
      payments.map(({ action, receipt }) => [action, settledAsDone.has(action) ? undefined : receipt]),
    );
    expect(results).toHaveLength(2 * ACTIONS.length);
    expect(results.filter(({ action, receipt }) => receipt !== receipts.get(action))).toEqual([]);
    expect(Math.min(counts.killedBeforePaying, counts.killedAfterPaying)).toBeGreaterThan(0);
    // An interrupted effect runs again only after it was settled.
    expect(counts.no_effect).toBeGreaterThanOrEqual(counts.killedBeforePaying);
  },
);
