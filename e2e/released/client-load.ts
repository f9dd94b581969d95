import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { connect, SwarmClient } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import type { Swarm } from '../src/testing/swarm';

/** A client with default options that decides, writes, reads and locks until it is stopped. It retries no call itself. */
export class ClientLoad {
  readonly failures: string[] = [];
  private readonly key = randomUUID();
  private readonly running: Promise<void>;
  private isRunning = true;
  private rounds = 0;
  private revision = 0;

  private constructor(client: SwarmClient, pauseMs: number) {
    this.running = this.run(client, pauseMs);
  }

  static async start(connectTo: typeof connect, { members, genesis }: Swarm, pauseMs: number): Promise<ClientLoad> {
    const client = await connectTo({ servers: members.map(({ url }) => url), genesis: genesisToJson(genesis) });
    return new ClientLoad(client, pauseMs);
  }

  /** Resolves when the client has made each call at least once more. */
  more(): Promise<true> {
    const { rounds } = this;
    return until('the client makes more calls', () => this.rounds > rounds + 1);
  }

  stop(): Promise<void> {
    this.isRunning = false;
    return this.running;
  }

  private async run(client: SwarmClient, pauseMs: number): Promise<void> {
    for (; this.isRunning; this.rounds++) {
      await this.callEach(client).catch((error: unknown) => this.failures.push(String(error)));
      await pause(pauseMs);
    }
    await client.close();
  }

  private async callEach(client: SwarmClient): Promise<void> {
    const { state } = client;
    const value = String(this.rounds);
    expect(await client.decide(value)).toMatchObject({ value });
    // The compare-and-set fails if an earlier write was lost or executed twice.
    this.revision = await (this.revision === 0
      ? state.create(this.key, value)
      : state.update(this.key, value, this.revision));
    await state.withLock(this.key, async () => {
      expect(await state.get(this.key)).toMatchObject({ entry: { value, revision: this.revision } });
    });
  }
}
