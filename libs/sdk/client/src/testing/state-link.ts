import { createClientSigner, nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import {
  checkpointDigest,
  clientId,
  Committee,
  decodeEnvelope,
  digest,
  type Envelope,
  fromBase64Url,
  isServed,
  memberIndex,
  nodeId,
  proposalId,
  PROTOCOL_VERSION,
  protocolOf,
  sequence,
  stateDigest,
  toBase64Url,
  view,
  wireLimits,
  ZERO_DIGEST,
} from '@concordat/protocol';
import {
  acknowledgementBytes,
  admissionBytes,
  type AdmitClient,
  attestedBytes,
  type Attestation,
  confirmationBytes,
  encodeStateRequest,
  isFailure,
  type KeepAlive,
  keepAliveDigest,
  proveKey,
  type Question,
  readerField,
  readStateRequest,
  type Result,
  type Sandbox,
  SharedState,
  statementBytes,
  statementContent,
  type StateOperation,
  type StateRequest,
  type Ticket,
  type UnorderedRead,
  type WatchQuestion,
} from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import type { EpochStore } from '../epochs/epoch-cache';
import type { EpochPin } from '../epochs/epoch-pin';
import { keyProof, type KeyProof } from '../state/key-proof';
import { UnreachableError } from '../swarm/errors';
import type { AskingOptions, ClientEndpoint, MemberAddress, SwarmLink } from '../swarm/links/link';
import { SwarmClient } from '../swarm/swarm-client';
import { onAbort, pause } from '../swarm/waiting';
import { ticketReceipt, type TicketReceipt } from '../tickets/ticket-receipt';
import { EpochHistory } from './epoch-history';

type Fields = Readonly<Record<string, unknown>>;

/** A request that one member received. */
export interface Asked {
  readonly verb: ClientEndpoint;
  readonly question: Fields;
  readonly member: number;
  /** Returns an honest member's response to the request. `changed` overrides fields of the request. */
  readonly honest: (changed?: Fields) => Promise<Fields>;
  /** Never responds, and rejects when the caller aborts. */
  readonly silence: () => Promise<never>;
}

/** A function that determines how a member handles a request. */
export type MemberBehavior = (asked: Asked) => Promise<unknown>;

const suite = signatureSuite('ed25519');
const MEMBERS = 4;
/** The keys of all members across four epochs. */
export const HISTORY = new EpochHistory();
/** The key pair of a test operator. The shared state accepts this operator, although the genesis does not list it. */
export const OPERATOR = suite.generate();

const signerOf = (
  { swarmId }: EpochHistory,
  privateKey = suite.generate().privateKey,
): ReturnType<typeof createClientSigner> => createClientSigner({ suite, privateKey, hash: nativeHash, swarmId });

/** Returns the state requests that `question` contains, in an envelope or as unordered reads. */
export const requestsIn = (question: Fields): StateRequest[] =>
  question['envelope'] === undefined
    ? ((question['reads'] as StateRequest[] | undefined) ?? [])
    : envelopeIn(question).requests.map(({ value }) => readStateRequest(value) as StateRequest);

export const envelopeIn = (question: Fields): Envelope =>
  decodeEnvelope(nativeHash, fromBase64Url(String(question['envelope'])), wireLimits(HISTORY.genesis.table));

/** A fake link to four members with real keys and the real shared state. A test can make any member misbehave. */
export class StateLink implements SwarmLink {
  readonly state: SharedState;
  /** Each member's behavior, by index. Members without an entry are honest. A client contacts member 0 first. */
  readonly conduct: (MemberBehavior | undefined)[] = [];
  readonly asked: Pick<Asked, 'verb' | 'question' | 'member'>[] = [];
  /**
   * Each member's behavior for requests that confirm a client's epoch, by index. These requests are recorded in
   * `surveyed`.
   */
  readonly surveyConduct: (MemberBehavior | undefined)[] = [];
  readonly surveyed: Pick<Asked, 'verb' | 'question' | 'member'>[] = [];
  /** The executed envelopes, in order and without duplicates. */
  readonly executed: Envelope[] = [];
  /** If false, unordered reads are refused before they reach `conduct` or `asked`, so that the client orders them. */
  answersUnordered = false;
  /** The epoch in which the members sign. */
  epoch = 0;
  /** The store of the clients that `client` creates. */
  epochStore: EpochStore | undefined;
  /** How far log time is ahead of the clock. */
  aheadMs = 0;
  private current = 0;
  private readonly results = new Map<string, Result[]>();
  private readonly watchers = new Set<() => void>();

  /** `protocol` selects the rules of the shared state. Clients know only the protocol of `history`. */
  constructor(
    protocol = PROTOCOL_VERSION,
    private readonly history = HISTORY,
    private readonly sandbox?: Sandbox,
  ) {
    this.state = new SharedState(this.basisOf(protocol));
  }

  /** Begins epoch 1, with the protocol that `history` has from then on. */
  upgrade(): void {
    this.epoch = 1;
    this.state.beginEpoch(this.basisOf(protocolOf(this.history.committee(1).table)));
  }

  /** Returns a new client that the party `n0` has admitted. */
  admit(name: string, role: AdmitClient['role']): SwarmClient {
    const { publicKey, privateKey } = suite.generate();
    const proof = toBase64Url(suite.sign(privateKey, admissionBytes(this.history.swarmId, 'n0', name)));
    const request = { op: 'admit_client', party: 'n0', name, role, key: toBase64Url(publicKey), proof } as const;
    const result = this.operate(request, this.history.genesis.table.members[0]?.publicKey);
    if (isFailure(result)) throw new Error(`cannot admit ${name}: ${JSON.stringify(result)}`);
    return this.client(privateKey);
  }

  /** Returns a client on this link that trusts the genesis. */
  client(privateKey?: Uint8Array, pin?: EpochPin, id?: string): SwarmClient {
    const keys = {
      clientId: id,
      signer: signerOf(this.history, privateKey),
      createSession: () => signerOf(this.history),
      isKeyShared: privateKey !== undefined,
      isKeyTemporary: privateKey === undefined,
    };
    return new SwarmClient({
      link: this,
      trust: {
        genesis: this.history.genesis,
        pin,
        epochStore: this.epochStore,
        primitives: verifierPrimitives('ed25519'),
        ...keys,
      },
    });
  }

  /** Sets the behavior of all members. */
  all(conduct: MemberBehavior | undefined): void {
    this.conduct.splice(0, MEMBERS, ...Array.from({ length: MEMBERS }, () => conduct));
  }

  async ask(endpoint: ClientEndpoint, question: Fields, options: AskingOptions): Promise<unknown> {
    const { signal, aside } = options;
    signal?.throwIfAborted();
    if ('reads' in question && !this.answersUnordered) throw new RefusedRequest(409, 'NO_READ_QUORUM', 'no quorum');
    const member = (this.current + (aside === undefined ? 0 : 1 + (aside % (MEMBERS - 1)))) % MEMBERS;
    this.asked.push({ verb: endpoint, question, member });
    options.onSend?.(`n${member}`);
    return this.behave(this.conduct[member], { verb: endpoint, question, member }, options);
  }

  addresses(): MemberAddress[] {
    return Array.from({ length: MEMBERS }, (_, member) => ({
      ask: (endpoint, question, options) => {
        this.surveyed.push({ verb: endpoint, question, member });
        return this.behave(this.surveyConduct[member], { verb: endpoint, question, member }, options);
      },
    }));
  }

  /**
   * Returns a confirmation that `epoch` is current: the members' signatures over the client's nonce, made with that
   * epoch's keys. By default, a quorum signs.
   */
  confirm(nonce: unknown, epoch = this.epoch, members = [0, 1, 2, ...(epoch > 1 ? [4] : [])]): Fields {
    const bytes = confirmationBytes(this.history.swarmId, this.history.committee(epoch), digest(String(nonce)));
    const signatures = members.map((member) => ({
      node_id: `n${member}`,
      signature: toBase64Url(this.history.signBytes(epoch, member, bytes)),
    }));
    return { epoch, signatures };
  }

  /** Answers unordered reads with statements that are signed with the keys of an epoch. By default, a quorum signs. */
  read(fields: Fields, epoch = this.epoch, members = [0, 1, 2, ...(epoch > 1 ? [4] : [])]): Fields {
    const reader = readerField(fields['reader'] as string | undefined);
    const questions = [
      { nonce: digest(String(fields['nonce'])), reads: fields['reads'] as UnorderedRead[], ...reader },
    ];
    const { revision } = this.state;
    const evaluations = this.state.evaluate(questions);
    const content = statementContent(nativeHash, questions, revision, evaluations);
    const bytes = statementBytes(
      { hash: nativeHash, swarmId: this.history.swarmId, committee: this.history.committee(epoch) },
      content,
    );
    const statements = members.map((member) => ({
      ...content,
      node_id: `n${member}`,
      signature: toBase64Url(this.history.signBytes(epoch, member, bytes)),
    }));
    return { epoch, revision, results: evaluations[0]?.results, statements };
  }

  /** Acknowledges a keep-alive with the keys of an epoch, unless one of its leases has ended. */
  acknowledge(fields: Fields, epoch = this.epoch, members = [0, 1, 2, ...(epoch > 1 ? [4] : [])]): Fields {
    const keepAlive = fields as unknown as KeepAlive;
    const signer = clientId(nativeHash, fromBase64Url(keepAlive.key));
    if (keepAlive.leases.some((id) => this.state.leases.get(id)?.renewer !== signer))
      throw new RefusedRequest(409, 'NO_RENEWAL_QUORUM', 'no quorum');
    const digests = [keepAliveDigest(nativeHash, keepAlive)];
    const bytes = acknowledgementBytes(
      { swarmId: this.history.swarmId, committee: this.history.committee(epoch) },
      digests,
    );
    const acknowledgements = members.map((member) => ({
      digests,
      node_id: `n${member}`,
      signature: toBase64Url(this.history.signBytes(epoch, member, bytes)),
    }));
    return { epoch, acknowledgements };
  }

  private basisOf(protocol: number): Parameters<SharedState['beginEpoch']>[0] {
    const { history, sandbox } = this;
    const members = history.genesis.table.members.map((member) => ({ ...member, protocol }));
    return {
      hash: nativeHash,
      swarmId: history.swarmId,
      committee: new Committee({ ...history.genesis.table, members, operators: [OPERATOR.publicKey] }, nativeHash),
      verify: (...signed) => suite.verify(...signed),
      ...(sandbox && { sandbox }),
    };
  }

  private async behave(
    conduct: MemberBehavior | undefined,
    { verb: endpoint, question, member }: Pick<Asked, 'verb' | 'question' | 'member'>,
    { signal, timeoutMs }: AskingOptions,
  ): Promise<unknown> {
    const honest = (changed: Fields = {}): Promise<Fields> =>
      this.answer(endpoint, { ...question, ...changed }, signal);
    const silence = async (): Promise<never> => {
      await pause(timeoutMs, signal);
      throw new UnreachableError('no answer');
    };
    const answer = await (conduct?.({ verb: endpoint, question, member, honest, silence }) ?? honest());
    return JSON.parse(JSON.stringify(answer)) as unknown;
  }

  leaver(): () => void {
    const tried = this.current;
    return () => void (this.current = Math.max(this.current, tried + 1));
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  /** Executes a request that a member has signed. */
  run(request: StateOperation, node = 'n0'): Result {
    const gateway = {
      signer: { kind: 'gateway', nodeId: nodeId(node), acceptedView: view(0) },
      signerKey: `g:${node}`,
    } as const;
    const result = this.state.executorOf(gateway, Date.now() + this.aheadMs)(encodeStateRequest(request));
    this.endBatch();
    return result;
  }

  /** Expires a lease by executing the expiry votes of a quorum. */
  expire(id: number): void {
    const leases = [[id, this.state.leases.get(id)?.renewals ?? 0]] as const;
    for (const node of ['n0', 'n1', 'n2']) {
      this.run({ op: 'begin_votes', run_id: 'a'.repeat(16) }, node);
      this.run({ op: 'expire', leases, epoch: 0, generation: 1 }, node);
    }
  }

  /** Executes a request that the operator has signed, or another key. */
  operate(request: StateOperation, publicKey = OPERATOR.publicKey): Result {
    const signed = {
      signer: { kind: 'client', publicKey },
      signerKey: `c:${clientId(nativeHash, publicKey)}`,
    } as const;
    const result = this.state.executorOf(signed, Date.now() + this.aheadMs)(encodeStateRequest(request));
    this.endBatch();
    return result;
  }

  /** Expires a ticket by executing expiry votes from two members. */
  expireTicket(id: number): void {
    for (const node of ['n0', 'n2'])
      this.run({ op: 'expire_tickets', tickets: [[id, this.state.tickets.registry.get(id)?.fence ?? 0]] }, node);
  }

  /** Returns a receipt for an arbitrary ticket, signed with the keys of an epoch. */
  receipt(ticket: Ticket, members = [0, 1], epoch = this.epoch): TicketReceipt {
    const attestations = this.attest({ ticket: ticket.id, revision: ticket.revision }, ticket, members, epoch);
    return ticketReceipt(this.history.swarmId, this.history.committee(epoch), ticket, attestations);
  }

  /** Returns members' attestations of a result, signed with the keys of an epoch. */
  attest(question: Question, answer: unknown, members = [0, 1], epoch = this.epoch): Attestation[] {
    const bytes = attestedBytes(nativeHash, this.history.swarmId, question, answer);
    return members.map((member) => ({
      node_id: `n${member}`,
      signature: toBase64Url(this.history.signBytes(epoch, member, bytes)),
    }));
  }

  /** Returns a Merkle proof for a stored key, with a signed checkpoint of the current state. */
  prove(key: string, signers = [0, 1, 2, ...(this.epoch > 1 ? [4] : [])]): KeyProof {
    const version = this.state.commit();
    const shared = version && { shared: { pages: version.digest, revision: this.state.revision } };
    const shape = { bytes: 1, root: digest('7'.repeat(64)), ...shared };
    const committee = this.history.committee(this.epoch);
    const at = sequence(committee.table.baseSequence + committee.table.checkpointInterval);
    const content = { stateDigest: stateDigest(nativeHash, shape), boundary: sequence(0), nextTableHash: ZERO_DIGEST };
    const statement = {
      kind: 'checkpoint',
      epoch: committee.epoch,
      view: view(0),
      sequence: at,
      digest: checkpointDigest(nativeHash, at, content),
    } as const;
    const signatures = signers.map(memberIndex).map((sender) => ({
      sender,
      signature: this.history.sign(
        { ...statement, sender },
        committee,
        committee.member(sender)?.publicKey ?? new Uint8Array(0),
      ),
    }));
    const certificate = { sequence: at, content, signatures };
    return keyProof(this.history, { certificate, shape }, key, version === undefined ? [] : proveKey(version, key));
  }

  private async answer(endpoint: ClientEndpoint, question: Fields, signal: AbortSignal | undefined): Promise<Fields> {
    const { state } = this;
    const key = String(question['key']);
    switch (endpoint) {
      case 'state.submit':
      case 'state.read':
        if (question['nonce'] !== undefined) return this.read(question);
        return this.submit(envelopeIn(question));
      case 'state.renew':
        return this.acknowledge(question);
      case 'state.watch':
        if (question['lease'] !== undefined) return this.turn(question, signal);
        return this.watch(question as unknown as WatchQuestion, Number(question['wait_ms']), signal);
      case 'state.get':
        return {
          revision: state.revision,
          entry: state.get(key),
          ...(question['read'] === 'proven' && { proof: this.prove(key) }),
        };
      case 'state.put':
        return { ...this.run({ op: 'put', key, value: String(question['value']) }) };
      case 'tickets.receipt': {
        const ticket = state.tickets.registry.get(Number(question['ticket']));
        if (ticket === undefined) throw new RefusedRequest(404, 'UNKNOWN_TICKET', 'there is no such ticket');
        return { ...this.receipt(ticket) };
      }
      case 'cluster.epochs':
        if (question['nonce'] !== undefined) return this.confirm(question['nonce']);
        return {
          ...this.history.chain(Number(question['after']), Math.max(0, this.epoch - Number(question['after']))),
        };
      case 'consensus': {
        const envelope = this.executed.find((each) => proposalId(each, 0) === question['proposal_id']);
        if (envelope === undefined) throw new RefusedRequest(404, 'UNKNOWN_PROPOSAL', 'there is no such proposal');
        return { status: 'decided', certificate: this.history.decision(this.epoch, { envelope }) };
      }
      default:
        throw new RangeError(`nobody here answers ${endpoint}`);
    }
  }

  private submit(envelope: Envelope): Fields {
    let results = this.results.get(envelope.id);
    if (results === undefined) {
      const execute = this.state.executorOf(envelope, Date.now() + this.aheadMs);
      results = envelope.requests.map(({ value }) => execute(value));
      this.results.set(envelope.id, results);
      this.executed.push(envelope);
      this.endBatch();
    }
    return { results, epoch: this.epoch, attestations: this.attest({ envelope: envelope.id }, results) };
  }

  private async watch(
    { of, prefix, after }: WatchQuestion,
    waitMs: number,
    signal: AbortSignal | undefined,
  ): Promise<Fields> {
    const look = (): ReturnType<SharedState['changes']> => this.state.changes({ of, prefix, after });
    await this.until(() => look()?.changes.length !== 0, waitMs, signal);
    const found = look();
    if (found === undefined) throw compacted(this.state.usage.compacted);
    return {
      ...found,
      epoch: this.epoch,
      attestations: this.attest({ of, prefix, after, through: found.revision }, found),
    };
  }

  private async turn(question: Fields, signal: AbortSignal | undefined): Promise<Fields> {
    const name = String(question['prefix']);
    const isQueued = (): boolean => this.state.fenceOf(name, Number(question['lease'])) === 0;
    await this.until(() => !isQueued(), Number(question['wait_ms']), signal);
    const holders = Array.from(this.state.fences(name), ([lease, fence]) => ({ lease, fence }));
    return { revision: question['after'], changes: [], holders, queued: isQueued() };
  }

  private async until(holds: () => boolean, waitMs: number, signal: AbortSignal | undefined): Promise<void> {
    if (!holds() && waitMs > 0)
      await new Promise<void>((resolve) => {
        const end = (): void => {
          clearTimeout(timer);
          forget();
          this.watchers.delete(check);
          resolve();
        };
        const check = (): void => (holds() ? end() : undefined);
        const [timer, forget] = [setTimeout(end, waitMs), onAbort(signal, end)];
        this.watchers.add(check);
      });
    signal?.throwIfAborted();
  }

  private endBatch(): void {
    this.state.endBatch();
    for (const check of [...this.watchers]) check();
  }
}

/** Returns the error for a watch that starts at a compacted revision. */
export const compacted = (least: number): RefusedRequest =>
  new RefusedRequest(410, 'COMPACTED', 'state.watch: too late', 'too late', { compacted: least });

/**
 * Returns a link to a swarm whose genesis has the given protocol. `upgrade` takes it to `laterProtocol`. Clients refuse
 * a protocol that is not served, so they then see epoch 1 at once, while the state follows the old rules until `upgrade`.
 */
export function linkOfProtocol(protocol: number, laterProtocol = protocol): StateLink {
  const link = new StateLink(protocol, new EpochHistory('a', protocol, laterProtocol));
  if (!isServed(protocol)) link.epoch = 1;
  return link;
}
