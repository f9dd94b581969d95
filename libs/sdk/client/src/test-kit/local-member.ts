import {
  Committee,
  createEpochTable,
  DAY_MS,
  nodeId,
  portableHash,
  PROTOCOL_VERSION,
  type Signer,
  signerKey,
  view,
  ZERO_DIGEST,
} from '@concordat/protocol';
import {
  type AtRevision,
  encodeStateRequest,
  isFailure,
  requestBytesMax,
  type Result,
  SharedState,
  type StateOperation,
} from '@concordat/shared-state';
import { checkSize, stateErrorOf } from '../state/state-error';
import { costText, RunMeter } from './run-meter';

const MEMBER = { nodeId: nodeId('test'), publicKey: new Uint8Array(32).fill(1) };
const OPERATOR_KEY = new Uint8Array(32).fill(2);
const GATEWAY: Signer = { kind: 'gateway', nodeId: MEMBER.nodeId, acceptedView: view(0) };
const CLIENT: Signer = { kind: 'client', publicKey: OPERATOR_KEY };
/** With a time of 0, a test would miss that real times do not fit into 32 bits. */
const START_TIME = Date.UTC(2026, 0, 1);
const OTHER_WRITES = { request: { op: 'renew', leases: [] }, everyMs: 600_000, forMs: 1.1 * DAY_MS } as const;

/** The state takes a client's id from `signerKey`, so any text can stand for a client. */
function signerOf({ op }: StateOperation, caller: string | null): Parameters<SharedState['executorOf']>[0] {
  if (op === 'deploy_app') return { signer: CLIENT, signerKey: signerKey(portableHash, CLIENT) };
  if (caller === null) return { signer: GATEWAY, signerKey: signerKey(portableHash, GATEWAY) };
  return { signer: CLIENT, signerKey: `c:${caller}` };
}

/** The members' state machine with the newest protocol, without signatures, consensus or a disk. */
export class LocalMember {
  readonly meter = new RunMeter();
  readonly state: SharedState;
  private nextTime = START_TIME;
  private logTime = 0;

  constructor(private readonly print: (text: string) => void) {
    const table = createEpochTable({ members: [MEMBER], operators: [OPERATOR_KEY], protocol: PROTOCOL_VERSION });
    this.state = new SharedState({
      hash: portableHash,
      swarmId: ZERO_DIGEST,
      committee: new Committee(table, portableHash),
      verify: () => false,
      sandbox: this.meter.sandbox,
    });
    this.state.runObserver = this.meter.observer;
  }

  get time(): number {
    return this.nextTime;
  }

  set time(time: number) {
    if (!Number.isSafeInteger(time)) throw new TypeError('time: must be a whole number of milliseconds since 1970');
    if (time < this.logTime) throw new RangeError(`time: cannot go back from ${this.logTime} to ${time}`);
    this.nextTime = time;
  }

  /** Executes a request as a batch of its own. Throws a StateError if it fails. */
  execute(request: StateOperation, caller: string | null): AtRevision {
    checkSize(encodeStateRequest(request), requestBytesMax(request));
    if (request.op === 'call_app') this.advanceTime();
    this.meter.begin();
    const result = this.executeBatch(request, caller, this.logTime);
    const { run } = this.meter;
    const action = 'function' in request ? `${request.app}.${request.function}` : 'deploy';
    const outcome = isFailure(result) ? ` failed with ${result.error}` : '';
    this.print([...run.logs, `${action}${outcome}: ${costText(run)}`].join('\n'));
    if (isFailure(result)) throw stateErrorOf(result);
    return result;
  }

  /** An idle swarm keeps idempotency keys longer (Spec §19.6). A test must not rely on that, so this one is not idle. */
  private advanceTime(): void {
    const { request, everyMs, forMs } = OTHER_WRITES;
    const end = Math.min(this.nextTime, this.logTime + forMs);
    for (let time = this.logTime + everyMs; time < end; time += everyMs) this.executeBatch(request, null, time);
    this.logTime = this.nextTime;
  }

  private executeBatch(request: StateOperation, caller: string | null, time: number): Result {
    const result = this.state.executorOf(signerOf(request, caller), time)(encodeStateRequest(request));
    this.state.endBatch();
    return result;
  }
}
