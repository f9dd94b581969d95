import { createClientSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import { ballotCastBytes, fromBase64Url, toBase64Url } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import { ballotRecord } from '../ballots/ballot-format';
import { ballotPaper } from '../ballots/ballot-paper';
import { openBallotPaper, openBallotRecord } from '../ballots/open-ballot';
import { balloted, openlyBalloted } from '../testing/balloted';
import { primitives } from '../testing/decided';
import { EpochHistory } from '../testing/epoch-history';
import { verifyBallotPaper } from '../ballots/verify-ballot-paper';
import { SwarmClient } from './swarm-client';

const suite = signatureSuite('ed25519');
const history = new EpochHistory();
const [secret, open] = [balloted(history), openlyBalloted(history)];
const MATTERS = {
  secret: { paper: ballotPaper(secret), record: ballotRecord(secret), choice: 'green' },
  open: { paper: openBallotPaper(open), record: openBallotRecord(open), choice: 'reject' },
};

/**
 * Sets up a client for voter 1, and records the client's requests. For each endpoint, the fake members return the
 * listed `answers` in order, and then repeat the last answer.
 */
function scene(answers: Readonly<Record<string, readonly unknown[]>>, seed = 201) {
  const asked: [string, Readonly<Record<string, unknown>>][] = [];
  const left = new Map(Object.entries(answers).map(([verb, all]) => [verb, [...all]]));
  const ask = (verb: string, question: Readonly<Record<string, unknown>>): Promise<unknown> => {
    asked.push([verb, question]);
    if (verb === 'cluster.epochs') return Promise.resolve(history.chain());
    const all = left.get(verb) ?? [];
    const answer = all.length > 1 ? all.shift() : all[0];
    return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
  };
  const { genesis, swarmId } = history;
  const privateKey = new Uint8Array(32).fill(seed);
  const signer = createClientSigner({ suite, privateKey, hash: nativeHash, swarmId });
  const link = { ask, close: () => Promise.resolve() };
  const { ballots } = new SwarmClient({ link, trust: { genesis, primitives, signer } });
  return { ballots, asked, publicKey: signer.publicKey };
}

describe.each(['secret', 'open'] as const)('a client that votes in a poll with %s voting', (secrecy) => {
  const { paper, record, choice } = MATTERS[secrecy];
  const seen = { open: secrecy === 'open' };

  it('waits until the poll is open, and then sends a signed vote', async () => {
    const { ballots, asked, publicKey } = scene({
      ballots: [{ status: 'key_being_made' }, { status: 'open', paper }],
      'ballot.cast': [{}],
    });
    await ballots.vote('n0:0:7', choice, seen);
    const [verb, { voter, vote, signature }] = asked.at(-1) ?? ['', {}];
    expect([verb, voter]).toEqual(['ballot.cast', 1]);
    const opened = verifyBallotPaper(paper, history.genesis, primitives, { chain: history.chain() });
    if (!opened.holds) throw new Error(opened.reason);
    const signed = ballotCastBytes(opened.digest, 1, fromBase64Url(String(vote)));
    expect(suite.verify(publicKey, signed, fromBase64Url(String(signature)))).toBe(true);
  });

  it("fails with UNKNOWN_OUTCOME if one member rejects the vote, because a single member's response proves nothing", async () => {
    const refusal = new RefusedRequest(409, 'BALLOT_REFUSED', 'too late');
    const { ballots } = scene({ ballots: [{ status: 'open', paper }], 'ballot.cast': [refusal] });
    await expect(ballots.vote('n0:0:7', choice, seen)).rejects.toMatchObject({
      code: 'UNKNOWN_OUTCOME',
      cause: refusal,
    });
  });

  it('waits for the tally, and rejects a forged result or the result of another poll', async () => {
    const early = new RefusedRequest(409, 'BALLOT_NOT_TALLIED', 'not yet');
    const { ballots } = scene({ 'ballot.record': [early, record, { ...record, result: [] }, record] });
    expect(await ballots.outcome('n0:0:7')).toMatchObject({ holds: true, ballot: 'n0:0:7' });
    await expect(ballots.outcome('n0:0:7')).rejects.toMatchObject({ name: 'UnprovenError' });
    await expect(ballots.outcome('n0:0:8')).rejects.toThrow('another ballot');
  });

  it('fails for an unknown choice, an ineligible voter, or a wrong or forged poll definition', async () => {
    const answers = { ballots: [{ status: 'open', paper }] };
    await expect(scene(answers).ballots.vote('n0:0:7', 'purple', seen)).rejects.toThrow(/"purple" is not one of/);
    await expect(scene(answers, 7).ballots.vote('n0:0:7', choice, seen)).rejects.toThrow('is not a voter');
    await expect(scene(answers).ballots.vote('n0:0:8', choice)).rejects.toMatchObject({ name: 'UnprovenError' });
    const forged = { ...paper, question: toBase64Url(Buffer.from('{}')) };
    await expect(scene({ ballots: [{ paper: forged }] }).ballots.vote('n0:0:7', choice)).rejects.toThrow('is invalid');
  });
});

it('a client does not send a vote that is meant to be secret if a member says that the ballot is public', async () => {
  const { ballots, asked } = scene({ ballots: [{ status: 'open', paper: MATTERS.open.paper }], 'ballot.cast': [{}] });
  await expect(ballots.vote('n0:0:7', 'reject')).rejects.toThrow('everybody would see this vote');
  expect(asked.map(([verb]) => verb)).not.toContain('ballot.cast');
});
