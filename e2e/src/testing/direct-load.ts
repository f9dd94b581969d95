import { setTimeout as delay } from 'node:timers/promises';
import { until } from '@concordat/until';
import type { Acknowledged } from './load';
import type { MemberProcess } from './swarm';

/** The error codes which guarantee that the member did not accept the proposal. */
const NOT_TAKEN = ['OVERLOADED', 'LEAVING', 'NO_QUORUM'];

/** Returns the first error code in an error's chain of causes. */
function codeOf(error: unknown): unknown {
  const { code, cause } = error as { readonly code?: unknown; readonly cause?: unknown };
  return code ?? (cause === undefined ? undefined : codeOf(cause));
}

/**
 * Clients that each send proposals to one member, and move to the next member when it stops accepting them. The clients
 * record each outcome.
 */
export class DirectLoad {
  readonly acknowledged: Acknowledged[] = [];
  /** The proposals with an unknown outcome, because the member stopped without responding. */
  readonly unanswered: string[] = [];
  /** The longest time between two consecutive acknowledgements from any members. */
  longestPauseMs = 0;
  private lastMs = performance.now();
  private running = true;
  private readonly clients: Promise<void>[];

  constructor(
    private readonly members: readonly MemberProcess[],
    clientsPerMember: number,
    /** The time between a client's proposals. Without it, the load takes all CPU time. */
    private readonly pauseMs = 0,
  ) {
    this.clients = Array.from({ length: members.length * clientsPerMember }, (_, client) => this.run(client));
  }

  /** Resolves when ten more decisions were acknowledged. */
  more(): Promise<true> {
    const { length } = this.acknowledged;
    return until('decisions', () => this.acknowledged.length > length + 10);
  }

  /**
   * Forgets the broken connections to a member that has just been upgraded. When a released version exits, it may close
   * a connection just as a caller sends on it.
   */
  forgetResetsOf({ name }: MemberProcess): void {
    const isReset = (text: string): boolean => text.startsWith(`${name},`) && /(UND_ERR_SOCKET|ECONNRESET)$/.test(text);
    this.unanswered.push(...this.unanswered.splice(0).filter((text) => !isReset(text)));
  }

  /** Stops proposing and waits for the outstanding responses. */
  async stop(): Promise<void> {
    this.running = false;
    await Promise.all(this.clients);
  }

  private async run(client: number): Promise<void> {
    let at = client;
    for (let n = 0; this.running; n++) {
      const member = this.members[at % this.members.length];
      if (member === undefined) throw new Error('there is no member to ask');
      const reported = await this.propose(member, { client, n });
      if (this.pauseMs > 0) await delay(this.pauseMs);
      if (reported === 'decided') continue;
      if (reported !== 'not taken')
        this.unanswered.push(`${member.name}, client ${String(client)}, ${String(n)}: ${reported}`);
      at++;
    }
  }

  /** Proposes a value. Returns `decided`, `not taken`, or a description of any other outcome. */
  private async propose(member: MemberProcess, value: unknown): Promise<string> {
    try {
      const { status, body } = await member.post('/api/v1/propose?wait=true', { value });
      if (status === 200 && body['status'] === 'decided') {
        this.acknowledge({ proposalId: String(body['proposal_id']), value, at: performance.now() });
        return 'decided';
      }
      const { code = '' } = (body['error'] ?? {}) as { readonly code?: string };
      return NOT_TAKEN.includes(code) ? 'not taken' : `${String(status)} ${JSON.stringify(body)}`;
    } catch (error) {
      const code = codeOf(error);
      return code === 'ECONNREFUSED' ? 'not taken' : `${String(error)} ${String(code)}`;
    }
  }

  private acknowledge(decision: Acknowledged): void {
    this.longestPauseMs = Math.max(this.longestPauseMs, decision.at - this.lastMs);
    this.lastMs = decision.at;
    this.acknowledged.push(decision);
  }
}
