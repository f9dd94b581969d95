import { verifierPrimitives } from '@concordat/crypto';
import { type GuardRole, listedAppointment, validateAppointment } from '@concordat/guards';
import { type EpochTable, toBase64Url } from '@concordat/protocol';
import { type GuardIdentity } from '../guard-settings';
import { type ServiceHealth } from './guard-health';

/** The dependencies of a GuardStanding. */
export interface GuardStandingOptions {
  readonly identity: GuardIdentity;
  readonly role: GuardRole;
  /** Returns the newest member table that the guard has verified. */
  readonly table: () => EpochTable;
  readonly logger: { readonly error: (fields: object, message: string) => void };
}

/** The end of an appointment in milliseconds since 1970, or the reason why there is no appointment. */
type Term = number | string;

/** Tracks whether the members accept this guard: as a guard of the member table, or with a signed appointment. */
export class GuardStanding {
  private known: { readonly table: EpochTable; readonly term: Term } | undefined;
  private logged: string | undefined;

  constructor(private readonly options: GuardStandingOptions) {}

  /** The end of the guard's appointment in milliseconds since 1970, or 0 if it has none. */
  get until(): number {
    const { term } = this;
    return typeof term === 'number' ? term : 0;
  }

  /** Returns the reason why members reject this guard, if they do. Logs each new reason. */
  check(): string | undefined {
    const { term } = this;
    if (typeof term === 'number' && Date.now() <= term) return undefined;
    const { identity, role, logger } = this.options;
    const cause = typeof term === 'string' ? term : `the appointment expired at ${new Date(term).toISOString()}`;
    const key = toBase64Url(identity.signer.publicKey);
    const reason = `${cause}. The operators must run: concordat guard appoint --role ${role} --node-id ${identity.nodeId} --public-key=${key} --until DATE`;
    if (reason !== this.logged) logger.error({ reason }, 'this guard is not appointed');
    this.logged = reason;
    return reason;
  }

  /** Adds the guard's signed appointment to a health response, and any reason why members reject the guard. */
  addTo(health: ServiceHealth): ServiceHealth {
    const { appointment } = this.options.identity;
    const described = { ...health, ...(appointment && { appointment }) };
    const problem = this.check();
    if (problem === undefined) return described;
    return {
      ...described,
      status: health.status === 'healthy' ? 'unappointed' : health.status,
      appointment_problem: problem,
    };
  }

  private get term(): Term {
    const table = this.options.table();
    if (this.known?.table !== table) this.known = { table, term: this.termIn(table) };
    return this.known.term;
  }

  private termIn(table: EpochTable): Term {
    const { identity, role } = this.options;
    const { nodeId, swarmId, signer, appointment } = identity;
    const listed = listedAppointment(table, toBase64Url(signer.publicKey), 0);
    if (listed !== undefined && (listed.role !== role || listed.node_id !== nodeId))
      return `the member table lists this key as the ${listed.role} ${listed.node_id}, but it runs as the ${role} ${nodeId}`;
    if (appointment === undefined)
      return listed?.until ?? `the member table of epoch ${table.epoch} does not list this guard's key`;
    const { verifySignature: verify } = verifierPrimitives(table.signatureScheme);
    const problem = validateAppointment(appointment, { ...table, swarmId, verify }, 0);
    return problem === undefined ? Math.max(appointment.value.until, listed?.until ?? 0) : (listed?.until ?? problem);
  }
}
