import { setTimeout as pause } from 'node:timers/promises';
import type { MemberProcess } from './swarm';

/** A decision that a member acknowledged. */
export interface Acknowledged {
  readonly proposalId: string;
  readonly value: unknown;
  readonly at: number;
}

/** Clients that propose one value after the other at some members, until they are stopped. */
export class Load {
  readonly acknowledged: Acknowledged[] = [];
  private running = true;
  private readonly clients: Promise<void>[];

  constructor(
    members: readonly MemberProcess[],
    clientsPerMember = 2,
    private readonly pauseMs = 0,
  ) {
    this.clients = members.flatMap((member, index) =>
      Array.from({ length: clientsPerMember }, (_, client) => this.run(member, `${String(index)}-${String(client)}`)),
    );
  }

  /** Stops proposing and waits for the outstanding responses. */
  async stop(): Promise<void> {
    this.running = false;
    await Promise.all(this.clients);
  }

  private async run(member: MemberProcess, name: string): Promise<void> {
    for (let n = 0; this.running; n++) {
      const value = { client: name, n };
      try {
        const body = await member.decideOnce(value);
        this.acknowledged.push({ proposalId: String(body['proposal_id']), value, at: Date.now() });
        if (this.pauseMs > 0) await pause(this.pauseMs);
      } catch {
        // The outcome of an unacknowledged proposal is unknown, so it is not recorded. The member may be down, so pause
        // before the next proposal.
        await pause(20);
      }
    }
  }
}

/** Waits until the member has every acknowledged decision, and asserts that each has the correct value. */
export async function expectAllThere(member: MemberProcess, acknowledged: readonly Acknowledged[]): Promise<void> {
  for (const { proposalId, value } of acknowledged) {
    const decision = await member.decided(proposalId);
    expect({ proposalId, value: decision['decided_value'] }).toEqual({ proposalId, value });
  }
}
