import { choiceBytes, encodeOpenVote, type BallotQuestion } from '@concordat/ballots';
import {
  asciiBytes,
  ballotCastBytes,
  ballotRecordBytes,
  type Committee,
  createEpochTable,
  Epochs,
  joinBallotKey,
  portableHash,
  Reader,
  swarmKeyClaimBytes,
  Writer,
  ZERO_DIGEST,
  type Digest,
  type Epoch,
  type EpochTable,
  type MemberIndex,
  type Millis,
  type NodeId,
  type Sequence,
  type Signer,
} from '@concordat/protocol';
import { encodeBallotRequest, type BallotRequest } from '../ballots/ballot-request';
import { Ballots, type BallotsOptions, type BallotView } from '../ballots/ballots';
import type { KeyProgress } from '../swarm-key/key-agreement';
import { encodeKeyRequest, partsOf } from '../swarm-key/key-request';
import { testJudge, testSignature } from './fixtures';
import { keyOf, SWARM_ID, tableOf } from './membership';
import { gateway } from './swarm-key';

/** What a vote of the tests can say that is not what it should. */
export interface CastOptions {
  readonly ballot?: string;
  /** Who signs; by default the voter. */
  readonly signer?: string;
  readonly vote?: Uint8Array;
  /** What the signature is made for; by default the ballot. */
  readonly digest?: Digest;
}

/** The same of a member's word. */
export interface TallyOptions {
  readonly signer?: string;
  readonly record?: Digest;
  readonly parts?: number;
  /** Epoch whose table the signature names; by default that of now. */
  readonly epoch?: number;
}

/** What a question of the tests is like. */
export interface AskOptions {
  readonly voters?: number;
  readonly choices?: number;
  readonly lastsMs?: number;
  readonly secrecy?: BallotQuestion['secrecy'];
}

/** Log time at which the tests begin. */
export const T0 = 1_000_000 as Millis;
/** A client that hands in what others signed. */
export const CLIENT: Signer = { kind: 'client', publicKey: keyOf('client') };

/** The ballots of a swarm without any cryptography: signatures tie a public key to bytes, and votes are opaque. */
export class BallotBench {
  ballots: Ballots;
  time = T0;
  private readonly epochs: Epochs;
  private opened = 0;

  constructor(table: EpochTable = tableOf(4)) {
    this.epochs = new Epochs(portableHash, table);
    this.ballots = this.blank();
  }

  get committee(): Committee {
    return this.epochs.newest;
  }

  /** `counts`, or why a request does not. Questions are a gateway's by default, anything else a client's. */
  execute(
    request: BallotRequest,
    signer: Signer = request.kind === 'open' ? gateway('n0') : CLIENT,
    id = `n0:0:${String(++this.opened)}`,
  ): string {
    return this.executeValue(encodeBallotRequest(request), signer, id);
  }

  executeValue(value: Uint8Array, signer: Signer = CLIENT, id = 'n0:0:0'): string {
    return this.ballots.execute({ signer, id, value, time: this.time })?.refused ?? 'counts';
  }

  /** Opens a ballot at a member and gives its id. */
  open({ at = 0, ...asked }: AskOptions & { readonly at?: number } = {}): string {
    const id = `n${String(at)}:0:${String(++this.opened)}`;
    const verdict = this.execute(this.question(asked), gateway(`n${String(at)}`), id);
    if (verdict !== 'counts') throw new RangeError(verdict);
    return id;
  }

  question({ voters = 3, choices = 2, lastsMs = 1000, secrecy }: AskOptions = {}): BallotRequest {
    return {
      kind: 'open',
      question: {
        question: 'Shall we?',
        choices: Array.from({ length: choices }, (_, index) => `choice ${String(index)}`),
        voters: Array.from({ length: voters }, (_, index) => ({ key: keyOf(`voter ${String(index)}`) })),
        closesAt: (this.time + lastsMs) as Millis,
        ...(secrecy && { secrecy }),
      },
    };
  }

  /** What members say of the key that votes are encrypted with; `name` tells one key from another. */
  claim(member: number, name = 'key'): string {
    const { committee } = this;
    const hash = (text: string): Uint8Array => portableHash(asciiBytes(`${text} of ${name}`));
    const publicShares = committee.indexesInOrder.map((index) => hash(String(index)));
    const publicKey = joinBallotKey({ publicKey: hash('key'), publicShares });
    const key = { publicKey, transcript: new Uint8Array([...hash('one half'), ...hash('other half')]) };
    const bytes = swarmKeyClaimBytes({ swarmId: SWARM_ID, tableHash: committee.hash }, key);
    const signature = testSignature(this.keyAt(member), bytes);
    return this.executeKey(member, encodeKeyRequest({ kind: 'claim', epoch: committee.epoch, ...key, signature }));
  }

  deal(member: number, dealing = Uint8Array.of(member, 1, 2)): string[] {
    return partsOf(this.committee.table, dealing).map((part) => this.executeKey(member, encodeKeyRequest(part)));
  }

  /** A key that all members claim. */
  makeKey(): void {
    this.deal(0);
    this.deal(1);
    for (const member of this.committee.indexesInOrder) this.claim(member);
  }

  cast(id: string, voter: number, options: CastOptions = {}): string {
    const { signer = `voter ${String(voter)}`, ballot = id } = options;
    const { question, digest = ZERO_DIGEST } = this.ballot(id);
    const sealed = (): Uint8Array => new Uint8Array(choiceBytes(question.choices.length)).fill(voter);
    const vote = options.vote ?? (question.secrecy === 'open' ? encodeOpenVote({ choice: 0, reason: 'so' }) : sealed());
    const signature = testSignature(keyOf(signer), ballotCastBytes(options.digest ?? digest, voter, vote));
    return this.execute({ kind: 'cast', ballot, voter, vote, signature });
  }

  tally(id: string, member: number, options: TallyOptions = {}): string {
    const ballot = this.ballot(id);
    const record = options.record ?? ballot.recordDigest(portableHash);
    const parts = Array.from({ length: options.parts ?? ballot.question.choices.length }, () => new Uint8Array(101));
    const tableHash = this.epochs.of((options.epoch ?? this.committee.epoch) as Epoch)?.hash ?? ZERO_DIGEST;
    const key = options.signer === undefined ? this.keyAt(member) : keyOf(options.signer);
    const signature = testSignature(key, ballotRecordBytes({ swarmId: SWARM_ID, tableHash }, record));
    return this.execute({ kind: 'tally', ballot: id, record, signature, parts }, gateway(this.nameOf(member)));
  }

  ballot(id: string): BallotView {
    const ballot = this.ballots.find(id);
    if (ballot === undefined) throw new RangeError(`no ballot ${id}`);
    return ballot;
  }

  keyIn(epoch: number): KeyProgress | undefined {
    return this.ballots.keyIn(epoch as Epoch);
  }

  stage(id: string): string {
    return this.ballots.find(id)?.stageAt(this.time) ?? 'gone';
  }

  written(): Uint8Array {
    const writer = new Writer();
    this.ballots.write(writer);
    return writer.bytes();
  }

  /** Goes on from what it wrote. */
  restart(): void {
    const reader = new Reader(this.written());
    const next = this.blank();
    next.read(reader);
    reader.end();
    this.ballots = next;
  }

  blank(options: Partial<BallotsOptions> = {}): Ballots {
    const { epochs, committee } = this;
    return new Ballots({
      ...{ hash: portableHash, swarmId: SWARM_ID, epochs, committee, verify: testJudge.verify },
      ...options,
    });
  }

  /** The next epoch, with these members; by default the same. Restarts on the way, before and after. */
  nextEpoch(members = this.committee.table.members): void {
    this.restart();
    const { table } = this.committee;
    const baseSequence = (table.baseSequence + 8) as Sequence;
    const next = { ...createEpochTable({ ...table, members }), epoch: (table.epoch + 1) as Epoch, baseSequence };
    const content = { stateDigest: ZERO_DIGEST, boundary: baseSequence, nextTableHash: ZERO_DIGEST };
    this.epochs.add({ table: next, certificate: { sequence: baseSequence, content, signatures: [] } });
    this.ballots = this.ballots.succeed(this.committee);
    this.restart();
  }

  private executeKey(member: number, value: Uint8Array): string {
    return this.ballots.executeKey(gateway(this.nameOf(member)), value)?.refused ?? 'counts';
  }

  private nameOf(member: number): NodeId {
    return this.committee.member(member as MemberIndex)?.nodeId ?? (`n${String(member)}` as NodeId);
  }

  private keyAt(member: number): Uint8Array {
    return this.committee.member(member as MemberIndex)?.publicKey ?? keyOf(`n${String(member)}`);
  }
}
