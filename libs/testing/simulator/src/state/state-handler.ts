import { sharedStateModule } from '@concordat/modules';
import type { Digest, Envelope, MemberIndex, Signer } from '@concordat/protocol';
import type { Changes, Result, StateOperation, WatchQuestion } from '@concordat/shared-state';
import type { StateChecker } from '../checkers/shared-state';
import type { Cluster } from '../world/cluster';
import { nodeName } from '../world/epoch-history';
import type { SimulatedKey } from '../keys/key-scheme';
import type { Random } from '../random';
import type { MemberResults } from './state-log';
import { StateSigner } from './state-signer';

/** A simulated client as a coroutine. Each `yield` waits for the next simulation step. */
export type Acting<Outcome = void> = Generator<void, Outcome, void>;

/** A client retries at another member after `RETRY_MS`, and times out after `CALL_TIMEOUT_MS`. */
const RETRY_MS = 60;
const CALL_TIMEOUT_MS = 300;

/**
 * The simulated clients' access to the members. A client accepts a result only if f + 1 members of the newest epoch
 * agree on it. All Byzantine members return the same false result.
 */
export class StateHandler {
  /** The members that returned each result, by envelope and then by the result's JSON. */
  private readonly responses = new Map<Digest, Map<string, MemberIndex[]>>();
  readonly liars: readonly MemberIndex[];

  constructor(
    private readonly cluster: Cluster,
    private readonly random: Random,
    private readonly checker: StateChecker,
    private readonly signer: StateSigner = new StateSigner(cluster),
  ) {
    this.liars = cluster.options.liars.map(({ member }) => member as MemberIndex);
  }

  get nowMs(): number {
    return this.cluster.elapsedMs;
  }

  *wait(forMs: number): Acting {
    for (const untilMs = this.nowMs + forMs; this.nowMs < untilMs;) yield;
  }

  /** Passes a member's result to the client that is waiting for it. */
  onResult({ member, envelope, results: [result] }: MemberResults): void {
    const responses = this.responses.get(envelope);
    const text = JSON.stringify(result);
    responses?.set(text, [...(responses.get(text) ?? []), member]);
  }

  /** Submits one envelope, retrying at random members. Returns undefined if its outcome is unknown. */
  *call<Operation extends StateOperation>(
    publicKey: Uint8Array,
    operation: Operation,
  ): Acting<Result<Operation['op']> | undefined> {
    const { cluster, random } = this;
    const envelope = this.sign({ kind: 'client', publicKey }, operation);
    const lie = JSON.stringify({ revision: random.below(50), entry: null, lease: 1, fence: 1, ended: [] });
    const responses = new Map([[lie, [...this.liars]]]);
    this.responses.set(envelope.id, responses);
    this.checker.asked(envelope.id, operation, this.nowMs);
    for (let [againMs, untilMs] = [0, this.nowMs + CALL_TIMEOUT_MS]; this.nowMs < untilMs; yield) {
      for (const [text, members] of responses)
        if (this.hasHonest(members)) return JSON.parse(text) as Result<Operation['op']>;
      if (this.nowMs < againMs) continue;
      const { index, isUp } = random.pick(cluster.members);
      if (!isUp) continue;
      cluster.submit(index, envelope);
      againMs = this.nowMs + RETRY_MS;
    }
    return undefined;
  }

  /**
   * Fetches the changes for a watch request from a random node, and compares them with the changes at the other nodes.
   * Returns undefined unless f + 1 members agree.
   */
  changes(question: WatchQuestion): Changes | undefined {
    const { members } = this.cluster;
    const source = this.random.pick(members);
    const found = source.engine?.moduleView(sharedStateModule).changes(question);
    if (found === undefined || found.revision === question.after) return undefined;
    const isLiar = this.liars.includes(source.index);
    const answer = isLiar ? { ...found, changes: found.changes.slice(1) } : found;
    const text = JSON.stringify(answer);
    const attesting = this.cluster.correctMembers.filter(({ engine, index }) => {
      const own = engine?.moduleView(sharedStateModule).changes({ ...question, through: answer.revision });
      if (own?.revision !== answer.revision) return false;
      const isSame = JSON.stringify(own) === text;
      if (!isSame && source.isCorrect)
        this.cluster.blame(
          'watch',
          index,
          `its changes after ${question.after} are not those of member ${source.index}`,
        );
      return isSame;
    });
    return this.hasHonest([...attesting.map(({ index }) => index), ...this.liars]) ? answer : undefined;
  }

  /** Signs an envelope with one request. `key` is the gateway's key, if a gateway signs. */
  sign(signer: Signer, operation: StateOperation, key?: SimulatedKey): Envelope {
    return this.signer.sign(signer, [operation], key);
  }

  private hasHonest(nodes: readonly MemberIndex[]): boolean {
    const { newest } = this.cluster.history.epochs;
    return newest.hasHonest([...new Set(nodes)].flatMap((node) => newest.indexOf(nodeName(node)) ?? []));
  }
}
