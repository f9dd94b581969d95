import { ZERO_DIGEST } from '@concordat/protocol';
import { signApproval, type OperatorChange, type StateOperation } from '@concordat/shared-state';
import { nodeName } from '../world/epoch-history';
import { holdersIn } from './facts';
import type { Approving } from './keyring';
import { asChange, guardChange, privilegedRequest, reputationChange } from './proposals';
import { approvalBy, operatorsOf, type Stage } from './stage';

/** A revision that no simulated run reaches. */
const FUTURE_REVISION = 1_000_000;

/** The attacker, who has the keys of the hostile operators, of all removed operators, and of the Byzantine members. */
export class HostileOperators {
  private readonly everOperators = new Set<string>();

  constructor(private readonly stage: Stage) {}

  /** Makes one random attack. */
  attack(): void {
    const { random, outbox, overheard, keyring, position } = this.stage;
    const operators = this.operatorKeys();
    const keys = [...operators, ...this.memberKeys()];
    const heard = overheard.length === 0 ? undefined : random.pick(overheard);
    const approval = heard !== undefined && 'change' in heard ? heard : undefined;
    if (heard !== undefined && random.chance(0.4)) outbox.post(heard);
    else if (approval !== undefined && random.chance(0.2)) outbox.post(this.forgeryOf(approval));
    else if (keys.length === 0) return;
    else if (approval !== undefined && random.chance(0.1))
      outbox.post(keyring.withdrawal(random.pick(keys), approval.change, position()));
    else if (random.chance(0.5)) {
      const change = approval !== undefined && random.chance(0.7) ? approval.change : this.takeover();
      for (const key of keys) outbox.post(approvalBy(this.stage, key, change));
    } else if (random.chance(0.25)) {
      const signers = random.chance(0.7) ? [random.pick(keys)] : keys;
      outbox.post(keyring.systemRequest(signers, reputationChange(this.stage)));
    } else this.requestDirectly(random.pick(operators.length > 0 ? operators : keys));
  }

  /** Tries to make a request with one key, before the honest operators have approved it. */
  preempt(request: StateOperation): void {
    const { random, outbox } = this.stage;
    const keys = this.operatorKeys();
    if (keys.length > 0) outbox.post(request, random.pick(keys));
  }

  private operatorKeys(): string[] {
    for (const { key } of holdersIn(this.stage.facts(), 'operator')) this.everOperators.add(key);
    const honest = operatorsOf(this.stage, 'honest').map(({ key }) => key);
    return [...this.everOperators].filter((key) => !honest.includes(key));
  }

  private memberKeys(): string[] {
    const { cluster, facts } = this.stage;
    return cluster.options.liars.flatMap(({ member }) => facts().get(`member/${nodeName(member)}`) ?? []);
  }

  /** Returns a change that benefits the attacker. */
  private takeover(): OperatorChange {
    const { stage } = this;
    const { key } = stage.random.pick(operatorsOf(stage, 'honest'));
    return stage.random.pick<OperatorChange>([
      { kind: 'operators', remove: [key], threshold: 1 },
      asChange({ op: 'put', key: '~agent/key', value: 'stolen' }),
      reputationChange(stage),
      guardChange(stage),
    ]);
  }

  /** Alters one field of an approval, or returns its signer's approval for another swarm or a future revision. */
  private forgeryOf(approval: Approving): Approving {
    const { random, keyring, position } = this.stage;
    const signer = keyring.signerOf(approval.key);
    const altered = random.pick<Partial<Approving>>([
      { change: this.takeover() },
      { key: random.pick(operatorsOf(this.stage, 'honest')).key },
      { revision: position().revision },
      { expires_at: approval.expires_at + 60_000 },
      signApproval({ ...keyring.swarm, swarmId: ZERO_DIGEST }, approval, signer),
      signApproval(keyring.swarm, { ...approval, revision: FUTURE_REVISION }, signer),
    ]);
    return { ...approval, ...altered };
  }

  private requestDirectly(key: string): void {
    const { random, outbox } = this.stage;
    const op = random.pick(['halt', 'halt', 'halt', 'resume'] as const);
    const ofHalt = { op, scope: 'kind', name: random.pick(this.stage.kinds) } as const;
    outbox.post(random.chance(0.7) ? ofHalt : privilegedRequest(this.stage), key);
  }
}
