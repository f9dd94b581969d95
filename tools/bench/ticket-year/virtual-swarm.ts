import { createExecutionVerifier, nativeHash as hash, signatureSuite } from '@concordat/crypto';
import {
  clientId,
  Committee,
  createEpochTable,
  type Envelope,
  nodeId,
  signerKey,
  toBase64Url,
  ZERO_DIGEST,
} from '@concordat/protocol';
import {
  admissionBytes,
  type ClientRole,
  createReadQuestion,
  type Delegation,
  delegationBytes,
  encodeStateRequest,
  isFailure,
  type Outcomes,
  type Quota,
  SharedState,
  type StateOperation,
  type UnorderedRead,
} from '@concordat/shared-state';

const suite = signatureSuite('ed25519');
const swarmId = ZERO_DIGEST;
const NONCE = new Uint8Array(32);

/** The names that `concordat up` gives its members, so that a successor has the same parties. */
export const PARTIES = ['node-0', 'node-1', 'node-2', 'node-3'] as const;

/** A key that signs with a session key, as a client does that loads its key from a file. */
export class Caller {
  readonly keys = suite.generate();
  readonly id = clientId(hash, this.keys.publicKey);
  readonly session: Pick<Envelope, 'signer' | 'signerKey'>;
  readonly as: Delegation;

  constructor() {
    const signer = { kind: 'client', publicKey: suite.generate().publicKey } as const;
    this.session = { signer, signerKey: signerKey(hash, signer) };
    const signature = this.sign(delegationBytes(swarmId, clientId(hash, signer.publicKey)));
    this.as = { key: toBase64Url(this.keys.publicKey), signature };
  }

  sign(bytes: Uint8Array): string {
    return toBase64Url(suite.sign(this.keys.privateKey, bytes));
  }
}

/** The members have refused a request. */
export class Refused extends Error {
  constructor(readonly failure: { readonly error: string }) {
    super(`a request was refused: ${JSON.stringify(failure)}`);
  }
}

function checked<Outcome>(result: object | undefined): Outcome {
  if (result !== undefined && isFailure(result)) throw new Refused(result);
  return result as Outcome;
}

/** The shared state of a new swarm of four parties, without consensus and on virtual time. */
export class VirtualSwarm {
  readonly state: SharedState;
  readonly operator = new Caller();
  private readonly member = new Caller();
  private readonly checkpointInterval: number;
  private sequence = 0;

  /** `time` is the log time. */
  constructor(public time: number) {
    const members = PARTIES.map((name, index) => ({
      nodeId: nodeId(name),
      publicKey: (index === 0 ? this.member.keys : suite.generate()).publicKey,
    }));
    const table = createEpochTable({ members, operators: [this.operator.keys.publicKey] });
    const { verify } = createExecutionVerifier({ hash, swarmId, suite });
    this.state = new SharedState({ hash, swarmId, committee: new Committee(table, hash), verify });
    this.checkpointInterval = table.checkpointInterval;
  }

  /** Executes a request as a batch of its own. Throws Refused if it fails. */
  write<Request extends StateOperation>(caller: Caller, request: Request): Outcomes[Request['op']] {
    const { state } = this;
    const result = state.executorOf(caller.session, this.time)(encodeStateRequest({ ...request, as: caller.as }));
    state.endBatch();
    if (++this.sequence % this.checkpointInterval === 0) state.commit();
    return checked(result);
  }

  /** Evaluates an unordered read. Throws Refused if it fails. */
  read<Read extends UnorderedRead>({ id }: Caller, read: Read): Outcomes[Read['op']] {
    return checked(this.state.evaluate([createReadQuestion([read], () => NONCE, id)])[0]?.results[0]);
  }

  /** Admits a new key as a client of the first party. */
  admit(name: string, role: ClientRole, quota: Quota = {}): Caller {
    const client = new Caller();
    const [party] = PARTIES;
    const proof = client.sign(admissionBytes(swarmId, party, name));
    this.write(this.member, { op: 'admit_client', party, name, role, quota, key: client.as.key, proof });
    return client;
  }
}
