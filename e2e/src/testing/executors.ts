import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { clientId, genesisToJson } from '@concordat/protocol';
import type { Ticket } from '@concordat/shared-state';
import { ROOT, type Swarm } from './swarm';

/**
 * The points at which a test can kill an executor, in execution order. The executor writes to its store twice: a `mark`
 * before the effect, and the `result` after it.
 */
export type Point = `before the ${'start' | 'mark' | 'effect' | 'result' | 'finish'}`;

/**
 * Starts processes that all act as the same executor. The processes share one signing key and one ledger file. Each
 * effect appends a line to that file.
 */
export class Executors {
  private readonly key = signatureSuite('ed25519').generate();
  readonly id = clientId(nativeHash, this.key.publicKey);
  private readonly ledger: string;

  constructor(private readonly swarm: Swarm) {
    this.ledger = join(swarm.folder, 'ledger');
    writeFileSync(this.ledger, '');
  }

  /** Returns how many times the ticket's invoice has been paid. */
  effectsOf(ticket: Ticket): number {
    const lines = readFileSync(this.ledger, 'utf8').split('\n');
    return lines.filter((line) => line === String(paymentOf(ticket).invoice)).length;
  }

  /** Executes the ticket in a new process, and kills that process with SIGKILL at `stopAt`. */
  async killAt(ticket: Ticket, stopAt: Point): Promise<void> {
    expect(await this.execute(ticket, { stopAt })).toEqual({ stopped: stopAt });
  }

  /** Executes the ticket in a new process. Returns `result` and `repeated`, or the error's `code`. */
  async execute(
    ticket: Ticket,
    { stopAt, store = 'store' }: { stopAt?: Point; store?: string } = {},
  ): Promise<unknown> {
    const { swarm, ledger } = this;
    const plan = {
      ...{ client: join(ROOT, 'dist/client/index.cjs'), servers: swarm.members.map(({ url }) => url) },
      ...{ genesis: genesisToJson(swarm.genesis), privateKey: this.key.privateKey.toHex() },
      ...{ store: join(swarm.folder, store), ledger, stopAt },
      ...{ kind: ticket.kind, ticket: ticket.id, payment: paymentOf(ticket) },
    };
    const child = fork(join(__dirname, 'doomed-executor.cjs'), [JSON.stringify(plan)], { execArgv: [] });
    const gone = once(child, 'exit');
    const [message] = (await Promise.race([once(child, 'message'), gone])) as unknown[];
    child.kill('SIGKILL');
    expect(await gone).toEqual([null, 'SIGKILL']);
    return message;
  }
}

const paymentOf = (ticket: Ticket): { readonly invoice: number } =>
  JSON.parse(ticket.arguments ?? '') as { invoice: number };
