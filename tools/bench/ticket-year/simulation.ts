import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { MEMBER_FLAGS } from '@concordat/local-swarm';
import { Writer } from '@concordat/protocol';
import { genesisLedger, snapshotHead, snapshotRecords } from '@concordat/recovery';
import { RecordedSwarm } from '@concordat/recovery/testing';
import { type Load, Payer } from './payer';

/** The environment with which `concordat` and the container images start a member. */
const MEMBER_ENVIRONMENT = { MALLOC_MMAP_THRESHOLD_: '65536', MALLOC_TRIM_THRESHOLD_: '131072' };
const PAGES_AT_ONCE = 1000;

/** The calls that a simulation's process serves. */
class Steps {
  private current: Payer | undefined;

  /** Starts with an empty state, and returns the agent's private key. */
  begin(load: Load, startTime: number): Uint8Array {
    this.current = new Payer(load, startTime);
    return this.current.agent.keys.privateKey;
  }

  /** Returns the CPU time of the next payments in milliseconds, including the garbage collector's. */
  pay(count: number): number {
    const { payer } = this;
    const payments = payer.payments(count);
    const before = process.cpuUsage();
    for (const payment of payments) payer.pay(payment);
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1000;
  }

  retry(count: number): number {
    return this.payer.retry(count);
  }

  quotaBytes(): number {
    return this.payer.report?.used.bytes ?? 0;
  }

  /** Writes the state as the snapshot of a swarm that has certified it. */
  save(file: string): void {
    const { state, time } = this.payer.swarm;
    const pages = state.commit();
    if (pages === undefined) throw new Error('the state is empty');
    const counters = new Writer();
    state.write(counters);
    const swarm = new RecordedSwarm();
    const { genesis, ledger } = swarm;
    ledger.restore(
      genesisLedger(genesis, { pages, revision: state.revision, counters: counters.bytes() }).encode(),
      pages,
    );
    swarm.time = time;
    while (ledger.executed < genesis.table.checkpointInterval) swarm.operate({ op: 'tick' });
    const { header, records } = swarm.snapshot(ledger.executed);
    writeFileSync(file, snapshotHead(header));
    for (let at = 0; at < records.length; at += PAGES_AT_ONCE)
      appendFileSync(file, snapshotRecords(records.slice(at, at + PAGES_AT_ONCE)));
  }

  private get payer(): Payer {
    if (this.current === undefined) throw new Error('the simulation has not begun');
    return this.current;
  }
}

type StepName = keyof Steps;

/** The entry point of a simulation's process. A refused request ends the process. */
export function serveSimulation(): void {
  const steps = new Steps();
  process.on('message', ([name, args]: [StepName, never[]]) => {
    process.send?.({ result: Reflect.apply(steps[name], steps, args) as unknown });
  });
}

/** A payer in a process of its own, with the flags of a member. Its heap therefore slows no other simulation. */
export class Simulation {
  private readonly child = spawn(
    process.execPath,
    [...MEMBER_FLAGS, '-e', `require(${JSON.stringify(__filename)}).serveSimulation()`],
    {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      serialization: 'advanced',
      env: { ...process.env, ...MEMBER_ENVIRONMENT },
    },
  );
  private readonly ended = new AbortController();

  constructor() {
    this.child.once('exit', () => this.ended.abort(new Error('the simulation has failed: see its error above')));
  }

  async call<Name extends StepName>(name: Name, ...args: Parameters<Steps[Name]>): Promise<ReturnType<Steps[Name]>> {
    this.child.send([name, args]);
    const [{ result }] = (await once(this.child, 'message', this.ended)) as [{ result: ReturnType<Steps[Name]> }];
    return result;
  }

  stop(): void {
    this.child.kill();
  }
}
