import type { CommittedBlock } from '@concordat/consensus';
import type { MemberPort } from '@concordat/consensus-node/parts';
import { OUTCOMES } from '@concordat/protocol';
import type { DecisionRecord } from '@concordat/records';
import { countBlock, StatisticsCounter } from '@concordat/storage';

type Decisions = MemberPort['decisions'];
type Position = Awaited<ReturnType<Decisions['find']>>;

/** Keeps all decisions, and finds a request among them. */
export class MemoryDecisions implements Decisions {
  readonly firstSequence = 1;
  readonly gaps = [];
  readonly statistics = new StatisticsCounter();
  private readonly records: DecisionRecord[] = [];
  private readonly positions = new Map<string, Position>();

  get lastSequence(): number {
    return this.records.length;
  }

  append({ sequence, logTime, batch, certificate, outcomes }: CommittedBlock, durationsMs: readonly number[]): void {
    const record = { sequence, view: certificate.view, logTime, batch, certificate, outcomes, durationsMs };
    this.records.push(record);
    this.statistics.add(countBlock(record));
    let outcomeIndex = 0;
    for (const [envelopeIndex, { signerKey, firstNonce, summary }] of (batch?.envelopes ?? []).entries())
      for (let requestIndex = 0; requestIndex < summary.count; requestIndex++) {
        const key = `${signerKey} ${firstNonce + BigInt(requestIndex)}`;
        if (outcomes[outcomeIndex++] === OUTCOMES.decided || !this.positions.has(key))
          this.positions.set(key, { sequence, envelopeIndex, requestIndex });
      }
  }

  find(signerKey: string, nonce: bigint): Promise<Position> {
    return Promise.resolve(this.positions.get(`${signerKey} ${nonce}`));
  }

  get(sequence: number): Promise<DecisionRecord | undefined> {
    return Promise.resolve(this.records[sequence - 1]);
  }

  read(from: number, through: number): Promise<readonly DecisionRecord[]> {
    return Promise.resolve(this.records.slice(from - 1, through));
  }

  recent(limit: number, before = Infinity): Promise<readonly DecisionRecord[]> {
    const end = Math.max(0, Math.min(this.records.length, before - 1));
    return Promise.resolve(this.records.slice(Math.max(0, end - limit), end).reverse());
  }
}
