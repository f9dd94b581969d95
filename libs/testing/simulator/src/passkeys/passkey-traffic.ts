import { sharedStateModule } from '@concordat/modules';
import type { Approver, PasskeyVote, StateOperation, StateView, Ticket } from '@concordat/shared-state';
import { PasskeysChecker } from '../checkers/passkeys';
import { ClientKeys, type Identity } from '../clients/client-keys';
import { Sender } from '../clients/sender';
import { stubKey } from '../keys/stub-keys';
import type { ReadLog } from '../reads/read-log';
import type { Traffic, TrafficParts } from '../workloads/traffic';
import { nodeName } from '../world/epoch-history';
import { Authenticators } from './authenticators';
import type { PasskeyEvent } from './reach';

const KIND = 'pay';
const ROUND_MS = 70;
/** Members verify real signatures of passkeys, so a schedule has few votes. */
const ROUNDS = 8;
const REVOCATION_ROUND = 4;
const APPROVERS = 3;
/** A round waits for a new decision, so that approvers also vote after an outage. It waits at most this many intervals. */
const WAITS_MAX = 8;

/** Generates the votes of approvers with several keys, while an operator moves these keys and a relay tampers with votes. */
export class PasskeyTraffic implements Traffic<readonly PasskeyEvent[]> {
  readonly intervalMs = ROUND_MS;
  private readonly sender: Sender;
  private readonly authenticators: Authenticators;
  private readonly checker: PasskeysChecker;
  private readonly parties: readonly number[];
  private readonly agent: Identity;
  private readonly keyFiles: readonly Identity[];
  /** All keys that can vote. The first ones are also the approvers' ids. */
  private readonly keys: readonly string[];
  private readonly sent: PasskeyVote[] = [];
  private round = 0;
  private waits = 0;
  private sequence = -1;

  /** `log` must be registered as a listener of the cluster. */
  constructor(
    private readonly parts: TrafficParts,
    private readonly log: ReadLog,
  ) {
    const { cluster, random, hash, scheme } = parts;
    const clients = new ClientKeys(cluster.signatures, hash, () => stubKey(hash, random, scheme));
    this.agent = clients.add();
    this.keyFiles = [clients.add(), clients.add(), clients.add()];
    this.parties = cluster.committee.indexesInOrder.slice(0, 4);
    this.sender = new Sender(parts);
    this.authenticators = new Authenticators(hash, cluster.signatures.swarm, this.parties.map(nodeName));
    this.keys = random.shuffled([...this.keyFiles, ...this.authenticators.passkeys].map(({ id }) => id));
    this.checker = new PasskeysChecker(cluster, this.authenticators);
  }

  get isDone(): boolean {
    return this.round === ROUNDS;
  }

  get outcome(): readonly PasskeyEvent[] {
    return [...this.checker.reached];
  }

  afterInterval(): void {
    const { cluster, random } = this.parts;
    const view = random.pick(cluster.correctMembers).engine?.moduleView(sharedStateModule);
    if (view !== undefined && !this.isDone && (this.log.sequence > this.sequence || ++this.waits > WAITS_MAX)) {
      this.sequence = this.log.sequence;
      this.waits = 0;
      this.runRound(view);
    }
    this.sender.round();
  }

  finish(): void {
    this.checker.check(this.log);
  }

  /** `view` may lag, like the member that serves an approver's page. */
  private runRound(view: StateView): void {
    const { cluster, random } = this.parts;
    const { sender, authenticators } = this;
    const hasPolicy = view.tickets.policies.get(KIND) !== undefined;
    if (!hasPolicy || random.chance(0.4)) sender.asClient(cluster.operator, [this.drawPolicy()]);
    for (const [index, passkey] of authenticators.passkeys.entries())
      if (view.clients.get(passkey.id) === undefined) sender.asGateway(index, [passkey.admission('phone')]);
    const waiting = [...view.tickets.registry.open.values()].filter(({ state }) => state === 'asked');
    if (waiting.length < 2) {
      const requester = random.chance(0.3) ? random.pick(this.keyFiles) : this.agent;
      sender.asClient(requester, [{ op: 'ask', kind: KIND, key: `bill-${view.revision}`, arguments: '{}' }]);
    }
    if (waiting.length === 0) return;
    if (++this.round === REVOCATION_ROUND)
      sender.asClient(cluster.operator, [{ op: 'revoke_client', id: random.pick(authenticators.passkeys).id }]);
    this.vote(random.pick(waiting), view.revision);
  }

  private vote({ id: ticket, digest, cost_max: cost }: Ticket, revision: number): void {
    const { random } = this.parts;
    const { sender, authenticators, sent } = this;
    const fields = { ticket, digest, cost_max: cost, approve: random.chance(0.85), reason: `round ${this.round}` };
    const passkey = random.pick(authenticators.passkeys);
    const vote = authenticators.vote(passkey, { ...fields, revision });
    sent.push(vote);
    const relayed = [authenticators.altered(random, passkey, { ...fields, revision }), vote, random.pick(sent)];
    if (random.chance(0.5)) sender.asGateway(random.pick(this.parties), relayed);
    else sender.asClient(this.agent, relayed);
    sender.asClient(random.pick(this.keyFiles), [{ op: 'vote', ...fields }]);
  }

  /** Gives each key to a random approver, or to none. A key that is an approver's id cannot go to another approver. */
  private drawPolicy(): StateOperation {
    const { random } = this.parts;
    const owners = this.keys.map((_, at) => (random.chance(0.2) ? -1 : at < APPROVERS ? at : random.below(APPROVERS)));
    const approvers = this.keys.slice(0, APPROVERS).map((id, approver): Approver => {
      const keys = this.keys.filter((_, at) => owners[at] === approver);
      return keys.length === 0 ? { id } : { id, keys };
    });
    const rule = random.between(2, APPROVERS);
    return { op: 'set_policy', name: KIND, kinds: [KIND], requesters: 'anybody', executors: [], approvers, rule };
  }
}
