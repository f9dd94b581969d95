import { versionLoader } from '@concordat/page-tree';
import {
  asciiBytes,
  clientId,
  Committee,
  concatBytes,
  createEpochTable,
  equalBytes,
  nodeId,
  portableHash,
  type Delegation,
  delegationBytes,
  PROTOCOL_VERSION,
  protocolOf,
  Reader,
  signerKey,
  toBase64Url,
  view,
  Writer,
  ZERO_DIGEST,
  type Envelope,
  type Epoch,
  type Signer,
} from '@concordat/protocol';
import type { Basis } from '../callers';
import { encodeStateRequest, type StateRequest } from '../requests';
import type { Result } from '../results';
import { SharedState } from '../shared-state';
import { successorState } from '../successor-state';
import { scriptedSandbox } from './scripted-sandbox';

const hash = portableHash;
export const keyOf = (name: string): Uint8Array => hash(asciiBytes(name));
export const idOf = (name: string): string => clientId(hash, keyOf(name));

/** Returns a fake signature by the signer `name`. The verifier that `basisOf` returns accepts this signature. */
export const signatureOf = (name: string, bytes: Uint8Array): Uint8Array => signed(keyOf(name), bytes);
const signed = (key: Uint8Array, bytes: Uint8Array): Uint8Array => concatBytes(hash(key, bytes), hash(bytes, key));

const MEMBERS = ['n0', 'n1', 'n2', 'n3'];

/** Returns the configuration of a shared state with the operator `operator`, and by default the members n0 to n3. */
export function basisOf(epoch = 0, names = MEMBERS, protocol = PROTOCOL_VERSION): Basis {
  const members = names.map((name) => ({ nodeId: nodeId(name), publicKey: keyOf(name) }));
  const table = { ...createEpochTable({ members, protocol, operators: [keyOf('operator')] }), epoch: epoch as Epoch };
  return {
    hash,
    swarmId: ZERO_DIGEST,
    committee: new Committee(table, hash),
    verify: (key, bytes, signature) => equalBytes(signed(key, bytes), signature),
    sandbox: scriptedSandbox,
  };
}

/** Returns the configuration of a swarm that was founded with protocol 3, and therefore has no default shares. */
export function upgradedBasis(): Basis {
  const basis = basisOf();
  const { table } = basis.committee;
  const members = table.members.map((member) => ({ ...member, protocol: 3 }));
  return { ...basis, epochs: { all: [new Committee({ ...table, members }, hash)] } };
}

/** Returns the default configuration with another protocol. */
export const basisIn = (protocol: number): Basis => basisOf(0, MEMBERS, protocol);

/** Returns a delegation with which `name` allows `delegate` to act on its behalf. */
export const delegation = (name: string, delegate: string, swarmId = ZERO_DIGEST): Delegation => ({
  key: toBase64Url(keyOf(name)),
  signature: toBase64Url(signatureOf(name, delegationBytes(swarmId, idOf(delegate)))),
});

/** Returns the signer for a name. n0, n1, ... sign as gateways, and all other names sign as clients. */
export function signedBy(name: string): Pick<Envelope, 'signer' | 'signerKey'> {
  const signer: Signer = /^n\d$/.test(name)
    ? { kind: 'gateway', nodeId: nodeId(name), acceptedView: view(0) }
    : { kind: 'client', publicKey: keyOf(name) };
  return { signer, signerKey: signerKey(hash, signer) };
}

/** A shared state on which tests execute requests as a named caller. */
export class Bench {
  state: SharedState;
  /** The current log time. */
  time = 0;
  private protocol: number;

  constructor(basis = basisOf()) {
    this.state = new SharedState(basis);
    this.protocol = protocolOf(basis.committee.table);
  }

  /** Executes one envelope in the current batch. */
  envelope(name: string, requests: readonly StateRequest[]): Result[] {
    const execute = this.state.executorOf(signedBy(name), this.time);
    return requests.map((request) => execute(encodeStateRequest(request)));
  }

  /** Executes a batch of one envelope. */
  batch(name: string, requests: readonly StateRequest[]): Result[] {
    const results = this.envelope(name, requests);
    this.state.endBatch();
    return results;
  }

  /** Executes a batch of one request. */
  ask(name: string, request: StateRequest): Result | undefined {
    return this.batch(name, [request])[0];
  }

  /** Grants a lease and returns its id. */
  grant(name: string, ttlMs = 1000): number {
    this.ask(name, { op: 'grant', ttl_ms: ttlMs });
    return this.state.revision;
  }

  /** The whole state as text: the root of its tree, its revision, and the fields that are stored outside the tree. */
  get written(): string {
    return [this.state.commit()?.digest, this.state.revision, this.bytes().toHex()].join(' ');
  }

  /** Simulates a restart by restoring the state from only the bytes that a member stores. */
  restart(epoch = 0, members = MEMBERS): void {
    const version = this.state.commit();
    if (version === undefined) return;
    const pages = new Map(version.pagesBeyond().map(({ digest, bytes }) => [digest, bytes]));
    const loaded = versionLoader(hash, (digest) => pages.get(digest))(version.digest);
    this.state = SharedState.read(basisIn(this.protocol), new Reader(this.bytes()), loaded, this.state.revision);
    if (epoch > 0) this.state.beginEpoch(basisOf(epoch, members));
  }

  /** Continues in the next epoch, with the newest protocol. */
  upgrade(): void {
    this.protocol = PROTOCOL_VERSION;
    this.state.beginEpoch(basisOf(1));
  }

  /** Replaces the state with that of a successor. */
  succeed(stoppedAt: number): void {
    const old = { pages: this.state.commit(), limits: this.state.limits };
    const { counters, pages, revision } = successorState(hash, old, stoppedAt);
    this.state = SharedState.read(basisOf(), new Reader(counters), pages, revision);
  }

  private bytes(): Uint8Array {
    const writer = new Writer(256);
    this.state.write(writer);
    return writer.bytes();
  }
}
