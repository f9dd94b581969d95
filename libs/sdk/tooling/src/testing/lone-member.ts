import { setTimeout as pause } from 'node:timers/promises';
import { SwarmClient, UnreachableError } from '@concordat/client';
import { epochChainToJson, ticketReceipt } from '@concordat/client/internal';
import { createClientSigner, createSigner, nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import {
  checkpointDigest,
  Committee,
  createEpochTable,
  DAY_MS,
  decodeEnvelope,
  digest,
  epoch,
  type EpochChange,
  Epochs,
  fromBase64Url,
  type Genesis,
  isServed,
  memberIndex,
  nodeId,
  OLDEST_SERVED_PROTOCOL,
  PROTOCOL_VERSION,
  sequence,
  swarmId,
  toBase64Url,
  view,
  wireLimits,
  ZERO_DIGEST,
} from '@concordat/protocol';
import {
  admissionBytes,
  type AdmittedClient,
  attestedBytes,
  confirmationBytes,
  encodeStateRequest,
  type Question,
  type Result,
  type Sandbox,
  SharedState,
  type StateOperation,
  type WatchQuestion,
} from '@concordat/shared-state';

type Fields = Readonly<Record<string, unknown>>;

const suite = signatureSuite('ed25519');
const LOOK_MS = 5;

/** An in-process swarm of one member, with the real shared state and real clients, but without consensus. */
export class LoneMember {
  readonly operator: SwarmClient;
  /** True to simulate an outage in which no request reaches the member. */
  isDown = false;
  readonly state: SharedState;
  private readonly key = suite.generate();
  private readonly genesis: Genesis;
  private readonly epochs: Epochs;
  private readonly results = new Map<string, Result[]>();
  private memberClient: SwarmClient | undefined;

  /**
   * An executor compares receipts with its own clock, so it needs the current time as `logTimeMs`. If `protocol` is not
   * served, clients see the epoch after the migration at once, while the state follows the old rules until `migrate`.
   */
  constructor(
    protocol = PROTOCOL_VERSION,
    private logTimeMs = 0,
    private readonly sandbox?: Sandbox,
  ) {
    const operator = suite.generate();
    const members = [{ nodeId: nodeId('n0'), publicKey: this.key.publicKey }];
    const table = createEpochTable({ members, operators: [operator.publicKey], protocol });
    this.genesis = { swarm: 'lone', random: ZERO_DIGEST, table };
    this.epochs = new Epochs(nativeHash, table);
    this.state = new SharedState(this.basisOf(this.epochs.newest));
    if (!isServed(table)) this.epochs.add(this.migration(this.epochs.newest));
    this.operator = this.client(operator.privateKey);
  }

  /** Makes the state of a swarm that was founded on an old protocol follow the oldest served one. */
  migrate(): void {
    this.state.beginEpoch(this.basisOf(this.epochs.newest));
  }

  /** A client with the member's key, which acts for the party `n0`. */
  get party(): SwarmClient {
    return (this.memberClient ??= this.client(this.key.privateKey));
  }

  client(privateKey = suite.generate().privateKey): SwarmClient {
    const { genesis } = this;
    const signer = createClientSigner({ suite, privateKey, hash: nativeHash, swarmId: swarmId(nativeHash, genesis) });
    return new SwarmClient({
      trust: { genesis, primitives: verifierPrimitives('ed25519'), signer },
      link: {
        ask: (endpoint, question, { signal }) => this.answer(endpoint, question, signal),
        close: () => Promise.resolve(),
      },
    });
  }

  /** Admits a new key with the member's key, as the client `n0/<name>`. */
  async admit(
    name: string,
    role: AdmittedClient['role'] = 'proposer',
    keys = suite.generate(),
  ): Promise<AdmittedClient> {
    const { publicKey, privateKey } = keys;
    const proof = suite.sign(privateKey, admissionBytes(swarmId(nativeHash, this.genesis), 'n0', name));
    return this.party.clients.admit({
      party: 'n0',
      name,
      role,
      key: toBase64Url(publicKey),
      proof: toBase64Url(proof),
    });
  }

  /** Advances log time with a write, at which the member deletes the tickets whose time is over. */
  advance(ms: number): void {
    this.logTimeMs += ms;
    this.order({ op: 'put', key: 'time', value: String(this.logTimeMs) });
  }

  /** Admits a new key with the role `restricted`, and returns its client. */
  async restricted(name: string): Promise<SwarmClient> {
    const keys = suite.generate();
    await this.admit(name, 'restricted', keys);
    return this.client(keys.privateKey);
  }

  /** Executes one batch after the default `keep_ms`, so that the ended tickets shrink or are deleted. */
  shrink(): void {
    this.order({ op: 'put', key: 'month', value: '' }, this.logTimeMs + 31 * DAY_MS);
  }

  /** Executes an operation that the member itself would order, such as the expiry of a lease. */
  order(request: StateOperation, timeMs = this.logTimeMs): void {
    const gateway = {
      signer: { kind: 'gateway', nodeId: nodeId('n0'), acceptedView: view(0) },
      signerKey: 'g:n0',
    } as const;
    this.state.executorOf(gateway, timeMs)(encodeStateRequest(request));
    this.state.endBatch();
  }

  private basisOf(committee: Committee): Parameters<SharedState['beginEpoch']>[0] {
    const { sandbox } = this;
    return {
      hash: nativeHash,
      swarmId: swarmId(nativeHash, this.genesis),
      committee,
      verify: (...signed) => suite.verify(...signed),
      ...(sandbox && { sandbox }),
    };
  }

  private migration(ended: Committee): EpochChange {
    const at = sequence(ended.table.checkpointInterval);
    const members = ended.table.members.map((member) => ({ ...member, protocol: OLDEST_SERVED_PROTOCOL }));
    const table = { ...ended.table, members, epoch: epoch(1), baseSequence: at };
    const content = { stateDigest: ZERO_DIGEST, boundary: at, nextTableHash: new Committee(table, nativeHash).hash };
    const domain = { swarmId: swarmId(nativeHash, this.genesis), tableHash: ended.hash };
    const sender = memberIndex(0);
    const signature = createSigner({ suite, privateKey: this.key.privateKey, hash: nativeHash, domain }).signStatement({
      ...{ kind: 'checkpoint', epoch: ended.epoch, view: view(0), sequence: at, sender },
      digest: checkpointDigest(nativeHash, at, content),
    });
    return { table, certificate: { sequence: at, content, signatures: [{ sender, signature }] } };
  }

  private chain(after: number): Fields {
    return { ...epochChainToJson(this.epochs, swarmId(nativeHash, this.genesis), epoch(after), 1) };
  }

  private async answer(endpoint: string, question: Fields, signal: AbortSignal | undefined): Promise<Fields> {
    if (this.isDown) throw new UnreachableError('the member is down');
    if (endpoint === 'cluster.epochs')
      return typeof question['nonce'] === 'string'
        ? this.confirm(question['nonce'])
        : this.chain(Number(question['after']));
    if (endpoint === 'state.watch' && 'lease' in question) return this.lockTurn(question, signal);
    if (endpoint === 'state.watch') return this.watch(question as unknown as WatchQuestion, signal);
    if (endpoint === 'state.locks') return this.locks(String(question['prefix']));
    if (endpoint === 'state.leases') return this.leases(Number(question['after']));
    if (endpoint === 'tickets.receipt') return this.receipt(Number(question['ticket']));
    const bytes = fromBase64Url(String(question['envelope']));
    const envelope = decodeEnvelope(nativeHash, bytes, wireLimits(this.genesis.table));
    // Log time does not advance, so a ticket expires only when a test expires it explicitly.
    const execute = this.state.executorOf(envelope, this.logTimeMs);
    const results = this.results.get(envelope.id) ?? envelope.requests.map(({ value }) => execute(value));
    this.results.set(envelope.id, results);
    this.state.endBatch();
    return { results, ...this.attested({ envelope: envelope.id }, results) };
  }

  private receipt(id: number): Fields {
    const ticket = this.state.tickets.registry.get(id);
    if (ticket === undefined) throw new RangeError(`there is no ticket ${id}`);
    const committee = this.epochs.newest;
    const unsigned = ticketReceipt(swarmId(nativeHash, this.genesis), committee, ticket, []);
    return { ...unsigned, ...this.attested({ ticket: id, revision: ticket.revision }, ticket) };
  }

  private locks(prefix: string): Fields {
    const { state } = this;
    return { revision: state.revision, locks: Array.from(state.lockNames(prefix), (name) => state.lock(name)) };
  }

  private leases(after: number): Fields {
    const later = [...this.state.leases.values()].filter(({ id }) => id > after);
    return { revision: this.state.revision, leases: later.map(({ id, attached }) => ({ lease: id, attached })) };
  }

  private async watch({ of, prefix, after }: WatchQuestion, signal: AbortSignal | undefined): Promise<Fields> {
    for (;;) {
      const found = this.state.changes({ of, prefix, after });
      if (found !== undefined && found.changes.length > 0)
        return { ...found, ...this.attested({ of, prefix, after, through: found.revision }, found) };
      await pause(LOOK_MS, undefined, { signal });
    }
  }

  /** Waits until a lease has left the queue of a lock. */
  private async lockTurn({ prefix, lease, after }: Fields, signal: AbortSignal | undefined): Promise<Fields> {
    while (this.state.fenceOf(String(prefix), Number(lease)) === 0) await pause(LOOK_MS, undefined, { signal });
    const holders = Array.from(this.state.fences(String(prefix)), ([id, fence]) => ({ lease: id, fence }));
    return { revision: after, changes: [], holders, queued: false };
  }

  /** Signs a client's nonce to confirm the current epoch. */
  private confirm(nonce: string): Fields {
    const committee = this.epochs.newest;
    const bytes = confirmationBytes(swarmId(nativeHash, this.genesis), committee, digest(nonce));
    return {
      epoch: committee.epoch,
      signatures: [{ node_id: 'n0', signature: toBase64Url(suite.sign(this.key.privateKey, bytes)) }],
    };
  }

  private attested(question: Question, answer: unknown): Fields {
    const bytes = attestedBytes(nativeHash, swarmId(nativeHash, this.genesis), question, answer);
    return {
      epoch: this.epochs.newest.epoch,
      attestations: [{ node_id: 'n0', signature: toBase64Url(suite.sign(this.key.privateKey, bytes)) }],
    };
  }
}
