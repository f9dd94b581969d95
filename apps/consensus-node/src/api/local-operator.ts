import { KeyFileError, readKeyFile, signatureSuite, type StoredKey } from '@concordat/crypto';
import { approve, type Approval, type Digest, type Genesis, type Operation } from '@concordat/protocol';
import { callerOf, isLocalHost, hasRole, type SettingProblem } from '@concordat/service';

/** Signs changes of the member table with an operator's key. */
export interface Approver {
  /**
   * Returns a nonce for an operation that has none. The nonce is greater than `used`, and greater than every nonce that
   * this method returned earlier.
   */
  nextNonce(used?: number): number;
  approve(swarmId: Digest, operation: Operation): Approval;
}

/** The parts of a Fastify request that determine whether the member may sign for the caller. */
export interface LocalRequest {
  /** The IP address of the caller. */
  readonly ip: string;
  readonly headers: { readonly host?: string | undefined };
}

const LOOPBACK = /^(::1|(::ffff:)?127\.\d+\.\d+\.\d+)$/i;

/**
 * The operator of a local swarm. A member signs membership changes with this operator's key for callers on the same
 * machine, so that a new user needs no signing tools. This grants no extra power, because such callers could read the
 * key file anyway. The member has only this one key, so its requests are refused if the operator threshold is above 1.
 */
export class LocalOperator implements Approver {
  private lastNonce = 0;

  constructor(
    private readonly key: StoredKey,
    private readonly now: () => number,
  ) {}

  /**
   * Returns this operator if the request comes from this machine and, if tokens are configured, the caller has the
   * operator role.
   */
  for(request: LocalRequest): Approver | undefined {
    const caller = callerOf(request);
    const isTrusted = caller !== undefined && (caller.name === '' || hasRole(caller, 'operator'));
    // Check the `Host` header as well as the IP address. With DNS rebinding, a malicious web page in a local browser
    // also connects from a loopback address, but `Host` then contains the attacker's domain.
    const isLocal = LOOPBACK.test(request.ip) && isLocalHost(request.headers.host ?? '');
    return isTrusted && isLocal ? this : undefined;
  }

  nextNonce(used = 0): number {
    return (this.lastNonce = Math.max(this.now(), this.lastNonce + 1, used + 1));
  }

  approve(swarmId: Digest, operation: Operation): Approval {
    const { scheme, publicKey, privateKey } = this.key;
    return approve(swarmId, operation, publicKey, (bytes) => signatureSuite(scheme).sign(privateKey, bytes));
  }
}

/**
 * Reads the key that LOCAL_OPERATOR_KEY_FILE names. If the key is invalid or the swarm is not local, appends to
 * `problems` and returns undefined.
 */
export function readLocalOperator(
  path: string,
  genesis: Pick<Genesis, 'local'>,
  problems: SettingProblem[],
): LocalOperator | undefined {
  const read = readOperatorKey(path, genesis);
  if (typeof read !== 'string') return new LocalOperator(read, Date.now);
  problems.push({ key: 'LOCAL_OPERATOR_KEY_FILE', message: read });
  return undefined;
}

/** Returns the key, or an error message. */
function readOperatorKey(path: string, { local }: Pick<Genesis, 'local'>): StoredKey | string {
  if (local !== true) return 'is allowed only for a swarm whose genesis sets `local`';
  try {
    // The genesis need not list the key, because operators change. Members check the key when they execute a request.
    return readKeyFile(path);
  } catch (error) {
    if (!(error instanceof KeyFileError)) throw error;
    return `cannot be used: ${error.message}`;
  }
}
