import { ApiError } from '@concordat/api';
import { type AccessProof, decodeAccessProof } from '@concordat/protocol';
import { type Access, bearerOf, type Caller, EVERYBODY, hasAccessChanged, type Problem } from '@concordat/service';
import { type LoadPort, type SharedStatePort, type StatusPort } from '../member/member-port';
import { CatchUp } from './catch-up';
import { type ClientChanges } from './client-changes';
import { type KnownKey, KnownKeys, REPLACED } from './known-keys';
import { ProofVerifier } from './proof-verifier';

/** How long a call waits for an admission that other members may have executed already, and how many calls may wait. */
export const LAG = { waitMs: 200, waitersMax: 256 } as const;

const ENDED = {
  revoked: 'was revoked: ask its party for a new key',
  expired: 'has expired: ask its party to extend it',
  departed: 'belongs to a party that has left the swarm: ask another party to admit its key',
} as const;

const pending = (reason: string): ApiError => new ApiError(503, 'ACCESS_PENDING', `${reason}: retry later`);

const onlySignIn = (): ApiError =>
  new ApiError(401, 'UNAUTHENTICATED', 'a passkey has no proof or token: sign in on the page /approve');

/** The error names no client, because the member can no longer verify that the caller holds this key. */
const replaced = (): ApiError =>
  new ApiError(403, 'ACCESS_ENDED', "the operators have replaced this client's key: use its new directory or key", {
    status: REPLACED,
  });

function refusalOf({ status, caller: { name } }: KnownKey): ApiError | undefined {
  if (status === 'active') return undefined;
  if (status === 'pending') return pending(`the role of ${name} is not ordered yet, which needs a quorum`);
  return new ApiError(403, 'ACCESS_ENDED', `the client ${name} ${ENDED[status]}`, { status });
}

/** Looks up a caller, and returns it with the means to detect a later change. Throws the refusal, if there is one. */
function tracked(lookUp: () => Caller | ApiError, token?: Caller): Caller {
  const caller = lookUp();
  if (caller instanceof ApiError) throw caller;
  const isCurrent = (): boolean => {
    const now = lookUp();
    if (now instanceof ApiError || now.role !== caller.role) return false;
    // A token takes its client's name when this member learns of the admission, which changes no permission.
    return token === undefined ? now.name === caller.name : !hasAccessChanged(token);
  };
  return { ...caller, isCurrent };
}

/** Authenticates a member's callers by the proof of a key, or else by token (Spec §17.6). */
export class MemberAccess implements Access {
  readonly catchUp: CatchUp;
  private readonly keys: KnownKeys;
  private readonly verifier: ProofVerifier;
  private waiting = 0;

  constructor(
    private readonly member: StatusPort & LoadPort & SharedStatePort,
    private readonly tokens: Access,
    private readonly changes: Pick<ClientChanges, 'pending' | 'problems'>,
  ) {
    this.catchUp = new CatchUp(member);
    this.keys = new KnownKeys(member, changes);
    this.verifier = new ProofVerifier(member);
  }

  async who(authorization: string | undefined, address = ''): Promise<Caller | undefined> {
    const bearer = bearerOf(authorization) ?? '';
    const proof = decodeAccessProof(bearer);
    // A member without tokens serves anonymous callers, so it also serves unknown keys.
    if (proof !== undefined && (this.tokens !== EVERYBODY || this.keys.get(proof.client) !== undefined))
      return this.byProof(bearer, proof, address);
    const token = await this.tokens.who(authorization);
    const id = token?.tokenOf;
    return token === undefined || id === undefined ? token : tracked(() => this.byToken(token, id), token);
  }

  /** Returns the caller for a passkey whose owner is authenticated. Throws an ApiError if it has no access. */
  byPasskey(id: string): Caller {
    this.checkCaughtUp();
    return this.byId(id);
  }

  /** Throws an ApiError if this member may have missed an admission or a revocation. */
  checkCaughtUp(): void {
    if (!this.catchUp.isComplete()) throw pending(`${this.member.nodeId} has not caught up with a quorum yet`);
  }

  problems(): readonly Problem[] {
    return [...(this.tokens.problems?.() ?? []), ...this.changes.problems()];
  }

  /** A client's token ends with the key that it was issued with, and permits no more than its role. It outlasts only its party's membership. */
  private byToken(token: Caller, id: string): Caller | ApiError {
    const known = this.keys.get(id);
    if (known === undefined) return token;
    if (known === REPLACED) return replaced();
    if (known.isPasskey === true) return onlySignIn();
    const refusal = known.status === 'departed' ? undefined : refusalOf(known);
    const { caller } = known;
    // With the client's name and party, the token and the key have one share of this member.
    return refusal ?? (caller.role === 'proposer' ? { ...caller, role: token.role, isForeign: false } : caller);
  }

  private async byProof(bearer: string, proof: AccessProof, address: string): Promise<Caller> {
    const { client: id } = proof;
    this.verifier.checkClaim(proof);
    const known = this.reliable(id) ?? (await this.afterLag(id));
    if (known === undefined) throw this.unknown(id);
    if (known === REPLACED) throw replaced();
    if (known.isPasskey === true) throw onlySignIn();
    // Only the holder of the key may learn its name and status.
    await this.verifier.checkSignature(bearer, proof, known.key, address);
    return this.byId(id);
  }

  /** Returns the caller whose key is already proven. Throws an ApiError if the key has no access. */
  byId(id: string): Caller {
    return tracked(() => {
      const now = this.keys.get(id);
      if (now === REPLACED) return replaced();
      return now === undefined ? this.unknown(id) : (refusalOf(now) ?? now.caller);
    });
  }

  /** Returns undefined if the key is unknown, or if the log that this member lacks may change its status. */
  private reliable(id: string): ReturnType<KnownKeys['get']> {
    const known = this.keys.get(id);
    // A halted member never catches up, and serves no data that is newer than a revocation that it has missed.
    if (this.member.halt !== undefined || known === REPLACED) return known;
    return known?.isLocal === true || known?.status === 'revoked' || this.catchUp.isComplete() ? known : undefined;
  }

  private async afterLag(id: string): Promise<ReturnType<KnownKeys['get']>> {
    const { shared } = this.member;
    if (this.waiting >= LAG.waitersMax) return undefined;
    this.waiting++;
    await shared.until(() => this.reliable(id) !== undefined, LAG.waitMs).finally(() => this.waiting--);
    return this.reliable(id);
  }

  private unknown(id: string): ApiError {
    const { member } = this;
    const { reachesQuorum, behind } = member.swarm();
    if (!reachesQuorum) return pending(`${member.nodeId} cannot check the key, because it reaches no quorum`);
    if (!this.catchUp.isComplete() || behind > 0)
      return pending(`${member.nodeId} cannot check the key until it has caught up`);
    const advice = 'see `concordat client grant`, or `concordat operator change list` if it is to replace a key';
    return new ApiError(401, 'UNAUTHENTICATED', `no party has admitted the key ${id}: ${advice}`);
  }
}
