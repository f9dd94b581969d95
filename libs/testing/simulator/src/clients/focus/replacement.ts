import { toBase64Url, ZERO_DIGEST } from '@concordat/protocol';
import type { StateOperation } from '@concordat/shared-state';
import { asChange } from '../../operators/proposals';
import { act } from '../agents';
import type { Identity } from '../client-keys';
import { isUpgraded, upgrades } from '../governance';
import { APPROVED_JOB, JOB, NAMESPACES, PLAIN_JOB } from '../names';
import { administer, admitNamesake } from '../parties';
import type { Script, Stage } from '../stage';

/** The number of agents that vote. Only their keys are replaced, so that some are replaced several times. */
const VOTERS = 4;

/** Replaces the keys of agents while they hold items and vote, and lets their old and new keys act. */
class Replacements {
  /** All keys that were offered, with the id of the client for which they act. */
  private readonly offered: Identity[] = [];
  /** Keys that a policy lists, or that request tickets, under their own ids. */
  private readonly listed: Identity;
  private readonly requesting: Identity;
  /** A key that is offered once operators have halted it under its own id. */
  private spare: Identity;
  /** The approvals of those halts, by the id of the key. */
  private readonly haltApprovals = new Map<string, StateOperation[]>();

  constructor({ keys }: Stage) {
    this.listed = keys.add();
    this.requesting = keys.add();
    this.spare = keys.add();
  }

  /** Returns the policies, which may name a client by the id of its current key. Their tickets wait for many votes. */
  policies(stage: Stage): StateOperation[] {
    const ids = this.voters(stage).map(({ publicKey }) => stage.keys.idOf(publicKey));
    const terms = { op: 'set_policy', requesters: 'anybody', life_ms: 1500 } as const;
    const approvers = ids.map((id) => ({ id }));
    return [
      { ...terms, name: APPROVED_JOB, kinds: [APPROVED_JOB], approvers, rule: VOTERS - 1, executors: ids },
      { ...terms, name: PLAIN_JOB, kinds: [PLAIN_JOB], rule: 0, executors: [this.listed.id] },
    ];
  }

  round(stage: Stage): void {
    const { random, sender, view, govern, parties } = stage;
    const voters = this.voters(stage);
    const agent = random.pick(voters);
    const { id } = agent;
    const keyId = stage.keys.idOf(agent.publicKey);
    const client = view.clients.get(id);
    if (client?.state === 'revoked' && random.chance(0.4)) admitNamesake(stage, client);
    const isHalted = view.tickets.halts.all.some(({ name }) => name === id);
    const isSpareHalted = view.tickets.halts.all.some(({ name }) => name === this.spare.id);
    const next = isSpareHalted ? this.spare : undefined;
    if (isSpareHalted) this.spare = stage.keys.add();
    const named = random.pick([id, keyId]);
    const other = random.pick<StateOperation[]>([
      this.policies(stage),
      [{ op: 'set_namespace', prefix: random.pick(NAMESPACES), writers: [keyId] }],
      [{ op: isHalted ? 'resume' : 'halt', scope: 'agent', name: named }],
      random.chance(0.4) ? [{ op: 'revoke_client', id: named }] : [],
    ]);
    this.replayHalts(stage);
    if (random.chance(0.25)) this.haltSpare(stage);
    if (keyId !== id && random.chance(0.5)) this.changeHaltTwice(stage, isHalted ? 'resume' : 'halt', [keyId, id]);
    if (random.chance(0.3))
      sender.asGateway(random.pick(parties), [
        random.chance(0.7) ? this.valid(stage, id) : { op: 'revoke_client', id: keyId },
      ]);
    govern(
      [...other, isSpareHalted || random.chance(0.55) ? this.valid(stage, id, next) : this.invalid(stage, id)].map(
        asChange,
      ),
    );
    if (random.chance(0.3)) sender.asClient(this.requesting, [this.ask(stage, JOB)]);
    if (random.chance(0.4)) administer(stage, random.pick(voters));
    const older = this.offered.filter((each) => view.clients.get(stage.keys.idOf(each.publicKey)) !== undefined);
    if (older.length > 0) act(stage, random.pick([...older, ...stage.agents.slice(0, VOTERS)]));
    act(stage, random.pick(voters));
    this.vote(stage);
  }

  /** Lets some voters request a ticket, and vote on all that wait, including their own. */
  vote(stage: Stage): void {
    const { random, sender, view } = stage;
    const votes = [...view.tickets.registry.open.values()]
      .filter(({ kind, state }) => kind === APPROVED_JOB && state === 'asked')
      .map(({ id: ticket, digest }): StateOperation => ({ op: 'vote', ticket, digest, cost_max: 0, approve: true }));
    for (const voter of random.shuffled(this.voters(stage)).slice(0, 2))
      sender.asClient(voter, [...votes.slice(-4), this.ask(stage, APPROVED_JOB)]);
  }

  private haltSpare({ govern }: Stage): void {
    const name = this.spare.id;
    this.haltApprovals.set(name, govern([asChange({ op: 'halt', scope: 'agent', name })]));
  }

  /** Sends the used approvals of a key's halt again, once that key names a client. */
  private replayHalts({ cluster, sender, view }: Stage): void {
    for (const [keyId, approvals] of this.haltApprovals) {
      if (view.clients.get(keyId) === undefined) continue;
      sender.asClient(cluster.operator, approvals);
      this.haltApprovals.delete(keyId);
    }
  }

  /** Approves one change under two names of a client. Applying the first must cancel the approvals of the second. */
  private changeHaltTwice({ govern }: Stage, op: 'halt' | 'resume', names: readonly string[]): void {
    govern(names.map((name) => asChange({ op, scope: 'agent', name })));
  }

  /** Returns the voters with their current keys. */
  private voters({ agents, view }: Stage): Identity[] {
    return agents.slice(0, VOTERS).map((agent) => {
      const key = view.clients.get(agent.id)?.key;
      return this.offered.find(({ id, publicKey }) => id === agent.id && toBase64Url(publicKey) === key) ?? agent;
    });
  }

  private ask({ random }: Stage, kind: string): StateOperation {
    return { op: 'ask', kind, key: `job-${random.below(12)}`, arguments: '{}' };
  }

  private valid({ keys }: Stage, id: string, key = keys.add()): Extract<StateOperation, { op: 'replace_client_key' }> {
    this.offered.push({ ...key, id });
    return { op: 'replace_client_key', id, key: toBase64Url(key.publicKey), proof: keys.replacementProof(key, id) };
  }

  /** Draws a replacement that members must refuse, or that repeats an earlier one. */
  private invalid(stage: Stage, id: string): StateOperation {
    const { cluster, random, keys, agents } = stage;
    const key = keys.add();
    const forged = (proof: string): StateOperation => ({ ...this.valid(stage, id, key), proof });
    const current = this.voters(stage).find((each) => each.id === id);
    return random.pick([
      () => forged(keys.replacementProof(keys.add(), id)),
      () => forged(keys.replacementProof(key, id, ZERO_DIGEST)),
      () => forged(keys.replacementProof(key, key.id)),
      () => this.valid(stage, keys.add().id),
      () => this.valid(stage, id, keys.add(random.pick(cluster.keys).first)),
      () => this.valid(stage, id, random.pick([...agents, ...this.offered])),
      () => this.valid(stage, id, current),
      () => this.valid(stage, id, current),
      () => this.valid(stage, id, this.listed),
      () => this.valid(stage, id, this.requesting),
    ])();
  }
}

/** Lets the agents vote, upgrades the swarm if necessary, and then replaces keys for as long as the workload allows. */
export function* replaceKeys(first: Stage): Script {
  const replacements = new Replacements(first);
  let stage = first;
  for (; stage.view.tickets.policies.get(APPROVED_JOB) === undefined; stage = yield)
    stage.govern(replacements.policies(stage).map(asChange));
  replacements.vote(stage);
  for (; !isUpgraded(stage, 'keyReplacement'); stage = yield) stage.govern(upgrades(stage));
  for (; ; stage = yield) replacements.round(stage);
}
