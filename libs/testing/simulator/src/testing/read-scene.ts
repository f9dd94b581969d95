import { portableHash, PROTOCOL_VERSION, type EngineName, type MemberIndex, type Signed } from '@concordat/protocol';
import type { Outcomes, Result } from '@concordat/shared-state';
import { StateChecker } from '../checkers/shared-state';
import { Random } from '../random';
import type { AskerLie } from '../reads/reach';
import { ReadLog } from '../reads/read-log';
import { ReadStage } from '../reads/read-stage';
import { UnorderedReads } from '../reads/unordered-reads';
import type { ScheduleOptions } from '../schedules/schedule';
import { StateHandler, type Acting } from '../state/state-handler';
import { StateLog } from '../state/state-log';
import { Scene } from './scene';

const GET = { op: 'get', key: 'key' } as const;

/** Returns a Byzantine member that follows the protocol, but sends nothing to the `shunned` members. */
export const shunning = (member: number, ...shunned: number[]): ScheduleOptions['liars'][number] => ({
  member,
  strategy: () => ({ divert: (message: Signed, to: MemberIndex) => (shunned.includes(to) ? [] : [message]) }),
});

const valueOf = (result: Result | undefined): string | undefined =>
  result && ((result as Outcomes['get']).entry?.value ?? 'absent');

/** A scene with one client, which writes one key and reads it. */
export class ReadScene extends Scene {
  readonly reads: UnorderedReads;
  private readonly handler: StateHandler;
  private readonly publicKey: Uint8Array;

  constructor(
    engine: EngineName,
    options: Partial<ScheduleOptions> = {},
    readonly log: ReadLog = new ReadLog(),
    private readonly results: StateLog = new StateLog(),
  ) {
    // The tests assert what the client receives, so a violation must not end the run before the read returns.
    super({ engine, protocol: PROTOCOL_VERSION, tolerated: ['read-barrier'], ...options }, 1, [log, results]);
    const { cluster } = this;
    const random = new Random(2);
    this.reads = new UnorderedReads(new ReadStage(cluster, random, portableHash), log);
    this.handler = new StateHandler(cluster, random, new StateChecker(cluster.blame));
    this.publicKey = cluster.signatures.addClient({ secret: random.bytes(32) });
  }

  /** Submits a write to member `to`, without waiting for it. */
  startPut(value: string, to: number): void {
    const signer = { kind: 'client', publicKey: this.publicKey } as const;
    this.cluster.submit(to, this.handler.sign(signer, { ...GET, op: 'put', value }));
  }

  /** Submits a write to the first of `members`, and runs until all of them have executed it. */
  put(value: string, ...members: [number, ...number[]]): void {
    const { log } = this;
    const { revision } = log;
    this.startPut(value, members[0]);
    this.until(() => log.revision > revision && members.every((member) => this.executed(member) >= log.sequence));
  }

  /** Reads through a member without ordering. Returns undefined if the client accepts no response. */
  get(through: number, lie: AskerLie = 'picked_statements'): string | undefined {
    return valueOf(this.complete(this.reads.read([GET], { member: this.cluster.member(through), lie }))?.[0]);
  }

  /** Reads through random members, with the fallback to ordering. */
  getOrOrder(): string | undefined {
    return valueOf(this.complete(this.reads.readOrOrder(GET, () => this.handler.call(this.publicKey, GET))));
  }

  private complete<Outcome>(acting: Acting<Outcome>): Outcome {
    for (;;) {
      const step = acting.next();
      if (step.done === true) return step.value;
      this.reads.tick();
      this.run(1);
      for (const answer of this.results.answers.splice(0)) this.handler.onResult(answer);
    }
  }
}
