import { resultsOf, type Ledger } from '@concordat/consensus';
import {
  envelopeOf,
  type EnvelopeOptions,
  nodeKey,
  testCommittee,
  testLedger,
  testSignature,
} from '@concordat/consensus/testing';
import {
  approve,
  asciiBytes,
  clientId,
  Committee,
  createBatch,
  DAY_MS,
  encodeSystemRequest,
  epoch,
  equalBytes,
  invariant,
  nodeId,
  portableHash,
  provenKey,
  sequence,
  toBase64Url,
  ZERO_DIGEST,
  type Category,
  type EpochTable,
  type MemberChange,
  type Millis,
  type TableOptions,
} from '@concordat/protocol';
import {
  changeId,
  encodeStateRequest,
  isFailure,
  signApproval,
  signWithdrawal,
  type ChangeApproval,
  type ChangeDraft,
  type OperatorChange,
  type Result,
  type SigningKey,
  type StateRequest,
  type StateView,
} from '@concordat/shared-state';
import { sharedStateModule } from '../shared-state/module';
import { STANDARD_MODULES } from '../standard-modules';

export const SWARM = { hash: portableHash, swarmId: ZERO_DIGEST };

/** Returns the key of the member `node-N`, or of any other named party. */
export function keyOf(name: string): SigningKey {
  const publicKey = name.startsWith('node-') ? nodeKey(Number(name.slice(5))) : portableHash(asciiBytes(name));
  return { publicKey, sign: (bytes) => testSignature(publicKey, bytes) };
}
export const publicOf = (name: string): string => toBase64Url(keyOf(name).publicKey);
export const clientOf = (name: string): string => clientId(portableHash, keyOf(name).publicKey);

/** Returns the change with which a node joins with the key of `owner`, proven for the genesis. */
export function joinOf(node: string, owner = node): MemberChange {
  const key = keyOf(owner);
  const statement = { epoch: epoch(0), stableSequence: sequence(0), nodeId: nodeId(node), publicKey: key.publicKey };
  return { kind: 'join', ...provenKey(ZERO_DIGEST, statement, (bytes) => key.sign(bytes)) };
}

/** Returns the error code of a request or of the change that it approved, or else its status, or else `ok`. */
export function statusOf(result: object | undefined): string {
  if (result === undefined) return 'not executed';
  if (isFailure(result)) return result.error;
  const { status = 'ok', result: inner } = result as { status?: string; result?: object };
  return status === 'failed' ? statusOf(inner) : status;
}

type Execution = ReturnType<Ledger['execute']>;

/**
 * A ledger with four members, the operators ann, ben and cat, and a threshold of 2. A second ledger is restored from the
 * stored state before each batch, and must reach the same state.
 */
export class OperatedLedger {
  ledger: Ledger;
  time = 1000;
  /** False skips the second ledger, for tests with many batches. */
  checksRestart = true;
  private nonce = 0;

  constructor(options: Partial<TableOptions> = {}) {
    const operatorNames = ['ann', 'ben', 'cat'];
    const operators = operatorNames.map((name) => keyOf(name).publicKey);
    this.ledger = testLedger(
      testCommittee(4, {
        protocol: 3,
        operators,
        operatorNames,
        operatorThreshold: 2,
        checkpointInterval: 16,
        windowSize: 32,
        ...options,
      }),
      STANDARD_MODULES,
    );
  }

  get state(): StateView {
    return this.ledger.moduleView(sharedStateModule);
  }

  /** The member table with all decided changes. */
  get table(): EpochTable {
    return this.ledger.nextTable ?? this.ledger.committee.table;
  }

  /** Executes a request that `name` signs as a client. Returns undefined if the ledger did not execute it. */
  request(name: string, request: StateRequest): Result | undefined {
    return (
      resultsOf(sharedStateModule, this.execute(name, 'state', encodeStateRequest(request)))[0]?.results[0] ?? undefined
    );
  }

  /** Executes a system request that the named keys have approved. Returns `accepted`, or the kind of refusal. */
  system(change: MemberChange, ...names: string[]): string {
    const operation = { ...change, nonce: ++this.nonce };
    const approvals = names
      .map(keyOf)
      .map((key) => approve(ZERO_DIGEST, operation, key.publicKey, (bytes) => key.sign(bytes)));
    const [result] = this.execute('courier', 'system', encodeSystemRequest({ operation, approvals })).changes;
    invariant(result !== undefined, 'the ledger must execute the system request');
    return result.refusal ?? 'accepted';
  }

  sign(name: string, change: OperatorChange, draft: Partial<ChangeDraft> = {}): ChangeApproval {
    return signApproval(
      SWARM,
      { change, revision: this.state.revision, expires_at: this.time + DAY_MS, ...draft },
      keyOf(name),
    );
  }

  submit(approval: ChangeApproval): string {
    return statusOf(this.request('courier', { op: 'approve_change', ...approval }));
  }

  /** Lets the named keys approve a change one after another, and returns the status of each approval. */
  approve(change: OperatorChange, ...names: string[]): string[] {
    return names.map((name) => this.submit(this.sign(name, change)));
  }

  withdrawal(name: string, change: OperatorChange): Extract<StateRequest, { op: 'withdraw_change' }> {
    return {
      op: 'withdraw_change',
      ...signWithdrawal(ZERO_DIGEST, changeId(SWARM, change), this.state.revision, keyOf(name)),
    };
  }

  /** Runs to the end of the epoch, and continues in the next one. */
  startNextEpoch(): void {
    const { ledger } = this;
    while (ledger.executed < ledger.boundary) ledger.execute(sequence(ledger.executed + 1), undefined);
    this.ledger = this.restored(new Committee(this.table, portableHash));
    // A test ledger can restore only states of its first epoch.
    this.checksRestart = false;
  }

  private restored(committee: Committee): Ledger {
    const restored = this.ledger.blank(committee);
    restored.restore(this.ledger.encode(), this.ledger.pages());
    return restored;
  }

  /** Executes an encoded request in a batch of its own. */
  execute(name: string, category: Category, value: Uint8Array, more: EnvelopeOptions = {}): Execution {
    const { ledger } = this;
    const signer = { kind: 'client', publicKey: keyOf(name).publicKey } as const;
    const envelope = envelopeOf(name, {
      signer,
      category,
      value,
      nonce: BigInt(++this.nonce),
      expiresAt: this.time + 1,
      ...more,
    });
    const batch = createBatch(portableHash, this.time as Millis, [envelope]);
    const restarted = this.checksRestart ? this.restored(ledger.committee) : undefined;
    restarted?.execute(sequence(ledger.executed + 1), batch);
    const execution = ledger.execute(sequence(ledger.executed + 1), batch);
    invariant(
      restarted === undefined || equalBytes(restarted.encode(), ledger.encode()),
      'a restarted member must reach the same state',
    );
    return execution;
  }
}
