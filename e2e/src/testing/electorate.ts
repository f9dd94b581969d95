import { randomBytes } from 'node:crypto';
import { VOTE_SEED_BYTES, type BallotTerms } from '@concordat/ballots';
import { voteFor } from '@concordat/client/internal';
import { verifyBallotPaper, type OpenedPaper } from '@concordat/client/verify';
import { createClientSigner, nativeHash, signatureSuite, verifierPrimitives, type KeyPair } from '@concordat/crypto';
import { encodeBallotRequest } from '@concordat/modules';
import type { NatsBus } from '@concordat/nats';
import { ballotCastBytes, millis, subjectsOf, swarmId, toBase64Url, type BallotCast } from '@concordat/protocol';
import { until } from '@concordat/until';
import type { Answer, MemberProcess, Swarm } from './swarm';

const suite = signatureSuite('ed25519');
/** The timeout for key generation. Each member needs seconds of computation, and longer on a busy machine. */
const KEY_DEADLINE_MS = 120_000;
const VOTE_DEADLINE_MS = 60_000;

function termsOf({ ballot, terms }: OpenedPaper): BallotTerms {
  if (terms === undefined) throw new RangeError(`ballot ${ballot} is not secret`);
  return terms;
}

/** A set of voters with keys. They trust no member, and verify each ballot paper. */
export class Electorate {
  readonly keys: readonly KeyPair[];

  constructor(
    private readonly swarm: Swarm,
    voters: number,
  ) {
    this.keys = Array.from({ length: voters }, () => suite.generate());
  }

  /** Opens a ballot that closes when all voters have voted. Returns the ballot's id. */
  async ask(member: MemberProcess, question: string, choices: readonly string[]): Promise<string> {
    const voters = this.keys.map(({ publicKey }) => toBase64Url(publicKey));
    const body = { question, choices, voters, duration_ms: 3_600_000 };
    return until(`a ballot from ${member.name}`, async () => {
      const answer = await member.post('/api/v1/ballots', body);
      return answer.status === 200 ? (answer.body['ballot'] as string) : undefined;
    });
  }

  /** Waits until the ballot has a key, and returns its verified ballot paper. */
  async paper(member: MemberProcess, id: string): Promise<OpenedPaper> {
    const { body } = await this.become(member, id, 'open', KEY_DEADLINE_MS);
    const opened = verifyBallotPaper(body['paper'], this.swarm.genesis, verifierPrimitives('ed25519'));
    if (!opened.holds) throw new Error(opened.reason);
    return opened;
  }

  /** Returns a voter's signed vote. `terms` overrides the ballot's terms, to create an invalid vote. */
  vote(paper: OpenedPaper, voter: number, choice: number, terms: Partial<BallotTerms> = {}): BallotCast {
    const { publicKey: voterKey, privateKey } = this.key(voter);
    const seed = randomBytes(VOTE_SEED_BYTES);
    const vote = voteFor({ ...paper, terms: { ...termsOf(paper), ...terms } }, { voter, voterKey }, { choice }, seed);
    return { voter, vote, signature: suite.sign(privateKey, ballotCastBytes(paper.digest, voter, vote)) };
  }

  /** Submits a vote to a member, which verifies the vote before ordering it. */
  cast(member: MemberProcess, id: string, { voter, vote, signature }: BallotCast): Promise<Answer> {
    const body = { voter, vote: toBase64Url(vote), signature: toBase64Url(signature) };
    return member.post(`/api/v1/ballots/${encodeURIComponent(id)}/votes`, body);
  }

  /**
   * Submits a vote in an envelope signed by a new client, bypassing the voting API. Members order such a vote without
   * verifying it first.
   */
  async castUnverified(bus: NatsBus, id: string, cast: BallotCast): Promise<void> {
    const { genesis } = this.swarm;
    const { privateKey } = suite.generate();
    const signer = createClientSigner({ suite, privateKey, hash: nativeHash, swarmId: swarmId(nativeHash, genesis) });
    const value = encodeBallotRequest({ kind: 'cast', ballot: id, ...cast });
    const expiresAt = millis(Date.now() + VOTE_DEADLINE_MS);
    const request = {
      value,
      category: 'ballot',
      priority: 'normal',
      proposer: '',
      metadata: new Uint8Array(0),
    } as const;
    const { bytes } = signer.signEnvelope({ firstNonce: 1n, requests: [{ ...request, expiresAt }] });
    const subject = subjectsOf(genesis.swarm).api('submit');
    const reply = await bus.request(subject, bytes, { timeoutMs: VOTE_DEADLINE_MS });
    const text = Buffer.from(reply.bytes).toString('utf8');
    const { status } = JSON.parse(text) as { readonly status?: string };
    if (status !== 'decided') throw new Error(`the vote was not decided: ${text}`);
  }

  /** Waits until a ballot has the given status. */
  become(member: MemberProcess, id: string, status: string, deadlineMs = VOTE_DEADLINE_MS): Promise<Answer> {
    return until(
      `ballot ${id} ${status} at ${member.name}`,
      async () => {
        const answer = await member.get(`/api/v1/ballots/${encodeURIComponent(id)}`);
        return answer.body['status'] === status ? answer : undefined;
      },
      deadlineMs,
    );
  }

  private key(voter: number): KeyPair {
    const key = this.keys[voter];
    if (key === undefined) throw new RangeError(`no voter ${String(voter)}`);
    return key;
  }
}
