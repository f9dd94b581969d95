import { RefusedRequest } from '../../ask-members';
import { isTemporary, UntrustedError } from '../errors';

/** The refusals that do not depend on which party runs the member, most specific first. */
const SWARM_WIDE: readonly string[] = ['ACCESS_ENDED', 'INVALID_PROOF', 'FORBIDDEN'];
/** The refusals that follow from the client's record, so that a retry does not help. */
const BY_RECORD: readonly string[] = ['ACCESS_ENDED', 'FORBIDDEN'];
const CODES: readonly string[] = [...SWARM_WIDE, 'ACCESS_PENDING', 'UNAUTHENTICATED', 'FOREIGN_HOST', 'OTHER_PARTY'];

/** Returns whether a member has refused the caller, without looking at the request. */
export const isAccessRefusal = (thrown: unknown): thrown is RefusedRequest =>
  thrown instanceof RefusedRequest && CODES.includes(thrown.code);

/** The reason why the members refuse a client. */
export class RefusedAccess extends RefusedRequest {
  constructor(
    { status, code, message, reason, details }: RefusedRequest,
    /** The addresses of all members that refused the call. */
    readonly servers: readonly string[],
    /** True if f + 1 members, or all that the client knows, report that its access has ended or its role is too low. */
    readonly isConfirmedDenial: boolean,
  ) {
    // A Byzantine member could send this code with the status of a permanent refusal.
    super(code === 'ACCESS_PENDING' ? 503 : status, code, message, reason, details);
  }
}

/** Returns whether the link has found that the client cannot use any member until somebody corrects its access. */
export const isLockedOut = (thrown: unknown): boolean =>
  thrown instanceof UntrustedError || (thrown instanceof RefusedAccess && !isTemporary(thrown));

/** Returns whether a write has an unknown outcome because the client's access has ended, or its role forbids writes. */
export function isDeniedWrite(thrown: unknown): boolean {
  const cause = thrown instanceof Error ? thrown.cause : undefined;
  return cause instanceof RefusedAccess && cause.isConfirmedDenial;
}

/** Collects the access refusals of one call. A single one proves nothing, because the member may lag or lie. */
export class AccessRefusals {
  private readonly byServer = new Map<string, RefusedRequest>();
  private readonly f: number;
  private readonly settledAt: number;

  constructor(
    private readonly size: number,
    /** The servers that receive the client's token. */
    private readonly tokenServers: readonly string[],
    /** The swarm's f. The number of addresses understates it if the client does not know every member. */
    swarmF = 0,
  ) {
    const spare = Math.floor((size - 1) / 3);
    this.f = Math.max(spare, swarmF);
    this.settledAt = Math.max(size - spare, this.f + 1);
  }

  add(server: string, refusal: RefusedRequest): void {
    this.byServer.set(server, refusal);
  }

  /** True if so many members refuse the client that the others, which may be down, need not be asked. */
  get isSettled(): boolean {
    return this.withCode(SWARM_WIDE).length >= this.settledAt;
  }

  /** Returns the cause of the call's failure, or undefined if a member that did not respond may accept the client. */
  cause(): RefusedAccess | undefined {
    const ofToken = this.tokenServers.flatMap((server) => this.byServer.get(server) ?? []);
    // Until an admission is ordered, other members do not know a client whose token is valid.
    const counted = this.withCode(this.tokenServers.length > 0 ? SWARM_WIDE : [...SWARM_WIDE, 'UNAUTHENTICATED']);
    if (ofToken.length === 0 && counted.length <= this.f && this.byServer.size < this.size) return undefined;
    const confirmed =
      [...SWARM_WIDE, 'ACCESS_PENDING'].map((code) => this.withCode([code])).find((same) => same.length > this.f) ?? [];
    const pending = this.withCode(SWARM_WIDE).length > this.f ? [] : this.withCode(['ACCESS_PENDING']);
    const [best] = [...confirmed, ...ofToken, ...pending, ...CODES.flatMap((code) => this.withCode([code]))];
    const isConfirmedDenial = this.withCode(BY_RECORD).length >= Math.min(this.size, this.f + 1);
    return best && new RefusedAccess(best, [...this.byServer.keys()], isConfirmedDenial);
  }

  private withCode(codes: readonly string[]): RefusedRequest[] {
    return [...this.byServer.values()].filter(({ code }) => codes.includes(code));
  }
}
