import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { openFilteringLink, type MessageFilter } from '@concordat/lab';
import { startNatsServer } from '@concordat/nats';
import { type EngineName, genesisToJson } from '@concordat/protocol';
import { Link } from '../../../../e2e/src/testing/link';
import { natsServerBinary, ROOT, type Swarm } from '../../../../e2e/src/testing/swarm';
import { GENEROUS_TIMEOUTS } from '../../../../e2e/src/testing/timeouts';
import { withSwarm } from '../measured-swarm';
import { BEGIN_SIGNAL, OMITTED } from './faulty-batches';
import type { Served } from './honest-clients';
import { FAULTY, stealKey } from './stolen-member';
import type { Attacker, Strategy } from './strategies';

/** Members measure their first round trips while they start, and need this time to correct them. */
const WARM_UP_MS = 12_000;
/** The time that the swarm and the clients get to react to the attack. */
const REACTION_MS = 5_000;
/** A whole rotation of four PBFT leaders, so that the result does not depend on whose terms are measured. */
const MEASURED_MS = 20_000;
const FAULTY_PROGRAM = join(ROOT, 'tools/bench/swarm/attacked/faulty-member.cjs');

/** The measurements of one swarm. */
export interface Outcome {
  readonly served: Served;
  /** The number of times that each part of the attack took effect. */
  readonly evidence: Readonly<Record<string, number>>;
  /** The PBFT leader at the end of the attack. */
  readonly leader?: string;
}

async function servedAfterReaction(clients: Worker): Promise<Served> {
  const reportAfter = async (delayMs: number): Promise<Served> => {
    await pause(delayMs);
    clients.postMessage('report');
    return ((await once(clients, 'message')) as [Served])[0];
  };
  await reportAfter(REACTION_MS);
  return reportAfter(MEASURED_MS);
}

/** Starts one HTTP client for each member, and two NATS clients. Each HTTP client knows all addresses. */
function startClients(swarm: Swarm, httpLink: Link | undefined): Worker {
  const urls = swarm.members.map(({ url }) => url);
  const overHttp = urls.map((_, first) =>
    httpLink === undefined
      ? [...urls.slice(first), ...urls.slice(0, first)]
      : urls.with(0, httpLink.url.replace('nats:', 'http:')),
  );
  const genesis = genesisToJson(swarm.genesis);
  const options = [...overHttp, swarm.nats.url, swarm.nats.url].map((servers) => ({ servers, genesis }));
  // `__filename` is the bundle of this benchmark.
  return new Worker(`require(${JSON.stringify(__filename)}).runHonestClients(${JSON.stringify(options)})`, {
    eval: true,
  });
}

/**
 * Measures one strategy on a new swarm. The healthy baseline, an empty strategy, needs its own swarm of the same age,
 * because members become much faster during their first minute, as V8 compiles their code.
 */
export class AttackedRun {
  private isAttacking = false;
  private filtered = 0;

  constructor(
    private readonly engine: EngineName,
    private readonly strategy: Strategy,
  ) {}

  /** Resolves with undefined if the faulty member lost its PBFT leadership before the attack. */
  async run(): Promise<Outcome | undefined> {
    const { batches, filter, endsTerms } = this.strategy;
    const broker = await startNatsServer({ binary: natsServerBinary() });
    // The link costs CPU time and delay, so the baseline has it too.
    const link = await openFilteringLink(broker.url, this.duringAttack(filter ?? (() => 0)));
    const faulty = {
      // With long timeouts, the faulty member does not give up its own view.
      environment: {
        ...GENEROUS_TIMEOUTS,
        BENCH_BUNDLE: __filename,
        BENCH_FAULTS: JSON.stringify({ batches, endsTerms }),
      },
      ...((batches ?? endsTerms) && { program: FAULTY_PROGRAM }),
    };
    const options = { engine: this.engine, broker, natsUrls: [link.url], hosts: [faulty] };
    return withSwarm(options, async (swarm, connectClient) => {
      const key = await stealKey(swarm.folder, broker.url);
      return this.measure({ swarm, connectClient, key }).finally(() => {
        key.swarm.close();
        return key.swarm.bus.close();
      });
    }).finally(() => link.close());
  }

  private duringAttack(filter: MessageFilter): MessageFilter {
    return (direction, subject) => {
      const decision = this.isAttacking ? filter(direction, subject) : 0;
      if (decision !== 0) this.filtered++;
      return decision;
    };
  }

  private async leaderOf(swarm: Swarm): Promise<string | undefined> {
    return this.engine === 'pbft' ? swarm.member(await swarm.leader(1)).name : undefined;
  }

  private async measure(attacker: Attacker): Promise<Outcome | undefined> {
    const { swarm } = attacker;
    const { batches, filter, endsTerms, httpDelayMs = 0, prepare } = this.strategy;
    const faulty = swarm.named(FAULTY);
    const repeated = await prepare?.(attacker);
    const httpLink = httpDelayMs === 0 ? undefined : await Link.open(Number(new URL(faulty.url).port));
    const clients = startClients(swarm, httpLink);
    try {
      await once(clients, 'message');
      await pause(WARM_UP_MS);
      if (((await this.leaderOf(swarm)) ?? FAULTY) !== FAULTY) return undefined;

      this.isAttacking = true;
      const httpBytes = httpLink?.forwarded.out ?? 0;
      if (httpLink !== undefined) httpLink.delayMs = httpDelayMs;
      if (batches ?? endsTerms) process.kill(faulty.pid as number, BEGIN_SIGNAL);
      const timer = repeated && setInterval(repeated.act, repeated.everyMs);
      const served = await servedAfterReaction(clients).finally(() => clearInterval(timer));
      if (!swarm.members.every(({ isRunning }) => isRunning)) throw new Error('a member exited during the attack');
      const evidence = {
        ...(batches && { 'unfair batches': faulty.log().split(OMITTED).length - 1 }),
        ...(filter && { 'late or lost messages': this.filtered }),
        ...(httpLink && { 'late HTTP bytes': httpLink.forwarded.out - httpBytes }),
        ...(endsTerms && { 'ended terms': swarm.member(1).log().split('"reason":"term"').length - 1 }),
        ...repeated?.evidence(),
      };
      const leader = await this.leaderOf(swarm);
      return { served, evidence, ...(leader !== undefined && { leader }) };
    } finally {
      await clients.terminate();
      await httpLink?.close();
    }
  }
}
