import { randomInt } from 'node:crypto';
import { type AnswerOf } from '@concordat/api';
import { type ReplicaState } from '@concordat/consensus';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { NoteReader, type KeySigner } from '@concordat/guards';
import { type Committee, type Epochs, equalBytes, reservedClientKeys, type Signer } from '@concordat/protocol';
import { type ReplicaHost } from '@concordat/replica-host';
import { systemClock } from '../clocks/system-clock';
import { type LocalSettings } from '../config/settings';
import { type SwarmIdentity } from '../identity/read-swarm';
import { type MemberLogger } from '../telemetry/member-log';
import { Approvals } from './approvals';
import { ClientLimit, TimeoutJitter, IsolationClock } from './measures';
import { ControlHandler } from './control-handler';

/** The parts of the member that Control uses. */
export interface ControlParts {
  readonly identity: Omit<SwarmIdentity, 'keys'> & { readonly keys: Pick<SwarmIdentity['keys'], 'in'> };
  readonly settings: { readonly local: Pick<LocalSettings, 'CLIENT_RATE_MIN' | 'PROBATION_MS'> };
  readonly logger: Pick<MemberLogger, 'info'>;
  readonly epochs: Epochs;
  /** The member, which may still be under construction. */
  readonly member: { readonly committee: Committee; state(): ReplicaState };
  readonly host: () => Pick<ReplicaHost, 'giveUp' | 'reconcile'>;
}

const RANDOM_STEPS = 2 ** 32;

/** Wires together the handler of control commands and the temporary measures that those commands activate. */
export class Control {
  readonly clients: ClientLimit;
  readonly timeoutJitter: TimeoutJitter;
  private readonly handler: ControlHandler;
  private readonly isolation: IsolationClock;

  constructor(private readonly parts: ControlParts) {
    const { identity, settings, logger, epochs, member, host } = parts;
    const { swarmId, nodeId, keys, genesis } = identity;
    const suite = signatureSuite(genesis.table.signatureScheme);
    const verify = (key: Uint8Array, bytes: Uint8Array, signature: Uint8Array): boolean =>
      suite.verify(key, bytes, signature);
    const monotonicMs = (): number => systemClock.monotonicMs();
    const committee = (): Committee => member.committee;
    const signer = (): KeySigner | undefined => {
      const key = keys.in(committee());
      return key === undefined ? undefined : { publicKey: key.publicKey, sign: suite.prepareSigner(key.privateKey) };
    };
    this.clients = new ClientLimit(settings.local.CLIENT_RATE_MIN, monotonicMs);
    this.timeoutJitter = new TimeoutJitter(() => randomInt(RANDOM_STEPS) / RANDOM_STEPS, monotonicMs);
    this.isolation = new IsolationClock(monotonicMs);
    this.handler = new ControlHandler({
      nodeId,
      notes: new NoteReader({ swarmId, table: () => member.committee.table, verify, now: () => systemClock.now() }),
      committee,
      view: () => member.state().view,
      giveUp: (view) => host().giveUp(view),
      reconcile: () => host().reconcile(),
      clients: this.clients,
      timeoutJitter: this.timeoutJitter,
      approvals: new Approvals({
        swarmId,
        epochs,
        basis: { swarmId, hash: nativeHash, verify },
        committee,
        state: () => member.state(),
        signer,
        isolatedForMs: (node) => this.isolation.forMs(node),
        probationMs: settings.local.PROBATION_MS,
      }),
      monotonicMs,
      log: (fields, message) => logger.info(fields, message),
    });
  }

  /** Executes the command in a signed note. See ControlHandler. */
  obey(note: unknown): AnswerOf<'command_member'> {
    return this.handler.obey(note);
  }

  /**
   * Returns whether the rate limit admits this many client requests. The keys of operators and members are exempt.
   * Otherwise a party's orchestrator could set the lowest limit, use it up, and so prevent its own dismissal.
   */
  admits(requests: number, signer?: Signer): boolean {
    if (this.clients.take(requests)) return true;
    const { table } = this.parts.member.committee;
    return signer?.kind === 'client' && reservedClientKeys(table).some((key) => equalBytes(key, signer.publicKey));
  }

  /** Updates the record of how long members have been isolated. Call this periodically. */
  look(): void {
    this.isolation.look(this.parts.member.committee.table);
  }
}
