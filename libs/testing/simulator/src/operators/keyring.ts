import {
  approve,
  canonicalJson,
  encodeSystemRequest,
  invariant,
  toBase64Url,
  type Hash,
  type MemberChange,
} from '@concordat/protocol';
import {
  changeId,
  signApproval,
  signWithdrawal,
  type OperatorChange,
  type SigningKey,
  type StateOperation,
  type SwarmIdentity,
} from '@concordat/shared-state';
import type { SimulatedKey } from '../keys/key-scheme';
import type { StubSignatures } from '../keys/stub-keys';

/** The position in the log that a signer has seen. */
export interface Position {
  readonly sequence: number;
  readonly revision: number;
}

/** What the holder of a key really signed: an approval or a withdrawal of a change. */
export interface Intent {
  readonly key: string;
  readonly change: OperatorChange;
  /** The change as canonical JSON, by which the checker identifies it. */
  readonly text: string;
  /** The last sequence that the signer had seen. */
  readonly seen: number;
  readonly expiresAt: number;
}

export type Approving = Extract<StateOperation, { op: 'approve_change' }>;
export type Withdrawing = Extract<StateOperation, { op: 'withdraw_change' }>;

/** Signs with the keys of operators and members, which it names in base64url, and records what each key has signed. */
export class Keyring {
  /** The genuine approvals and withdrawals, by the text of their request. Every other one is a forgery. */
  readonly intents = new Map<string, Intent>();
  readonly swarm: SwarmIdentity;
  private readonly keys = new Map<string, SimulatedKey>();
  private systemNonce = 0;

  constructor(
    private readonly signatures: StubSignatures,
    hash: Hash,
    private readonly newKey: () => SimulatedKey,
  ) {
    this.swarm = { hash, swarmId: signatures.swarm };
  }

  /** Adds a key, by default a new one, and returns its name. */
  add(key = this.newKey()): string {
    const name = toBase64Url(key.publicKey);
    this.signatures.add(key);
    this.keys.set(name, key);
    return name;
  }

  signerOf(name: string): SigningKey {
    const key = this.keys.get(name);
    invariant(key !== undefined, `the keyring must contain the key ${name}`);
    return { publicKey: key.publicKey, sign: (bytes) => this.signatures.signBytes(key, bytes) };
  }

  approval(key: string, change: OperatorChange, { sequence, revision }: Position, expiresAt: number): Approving {
    const signed = signApproval(this.swarm, { change, revision, expires_at: expiresAt }, this.signerOf(key));
    return this.record({ op: 'approve_change', ...signed }, { key, change, seen: sequence, expiresAt });
  }

  withdrawal(key: string, change: OperatorChange, { sequence, revision }: Position): Withdrawing {
    const signed = signWithdrawal(this.swarm.swarmId, changeId(this.swarm, change), revision, this.signerOf(key));
    return this.record({ op: 'withdraw_change', ...signed }, { key, change, seen: sequence, expiresAt: Infinity });
  }

  /** Returns an encoded system request with the genuine approvals of the keys. */
  systemRequest(keys: readonly string[], change: MemberChange): Uint8Array {
    const operation = { ...change, nonce: ++this.systemNonce };
    const approvals = keys
      .map((key) => this.signerOf(key))
      .map((signer) => approve(this.swarm.swarmId, operation, signer.publicKey, (bytes) => signer.sign(bytes)));
    return encodeSystemRequest({ operation, approvals });
  }

  private record<Request extends StateOperation>(request: Request, intent: Omit<Intent, 'text'>): Request {
    this.intents.set(canonicalJson(request), { ...intent, text: canonicalJson(intent.change) });
    return request;
  }
}
