import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isBallotRefusal, validateVotes } from '@concordat/ballots';
import {
  BALLOT_PAPER_FORMAT,
  type BallotPaper,
  type BallotRecord,
  type OpenBallotRecord,
} from '@concordat/client/internal';
import { verifyBallotPaper } from '@concordat/client/verify';
import { signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { ballotCastBytes, fromBase64Url, genesisFromJson, toBase64Url } from '@concordat/protocol';
import { EXIT } from '@concordat/tooling';
import { FakeServer, temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../../testing/captured';

/** The directory with the golden files of the ballot and its genesis. */
const LIBS = join(__dirname, '../../../../../libs');
const goldenOf = (file: string): unknown =>
  (JSON.parse(readFileSync(join(LIBS, file), 'utf8')) as { readonly fields: unknown }).fields;
const genesisJson = goldenOf('core/protocol/golden/genesis.json');
const record = goldenOf('sdk/client/golden/ballot.json') as BallotRecord;
const seedOf = (voter: number): Uint8Array => new Uint8Array(32).fill(200 + voter);

describe('`concordat ballot` (polls among clients)', () => {
  const folder = temporaryFolder();
  const file = (name: string): string => join(folder.path, name);
  const suite = signatureSuite('ed25519');
  const { swarm_id, epoch, table_hash, id, question, key } = record;
  const paper: BallotPaper = { format: BALLOT_PAPER_FORMAT, swarm_id, epoch, table_hash, id, question, key };
  const open = {
    ballot: id,
    status: 'open',
    question: 'Which one?',
    choices: ['red', 'green', 'blue'],
    secrecy: 'secret',
    voters: 4,
    cast: 0,
    closes_at: 1_800_000_000_000,
    paper,
  };
  const trusted = ['--genesis', file('genesis.json')];
  let states: object[] = [];
  let answered: object = record;
  let server: FakeServer;
  const ask = (...args: string[]) => run(['ballot', ...args, '--server', server.url]);

  beforeAll(async () => {
    writeFileSync(file('genesis.json'), JSON.stringify(genesisJson));
    for (const voter of [1, 7]) {
      const seed = seedOf(voter);
      const fields = { public_key: toBase64Url(suite.publicKeyOf(seed)), private_key: toBase64Url(seed) };
      const text = JSON.stringify({ format: 'concordat.key.v1', scheme: 'ed25519', ...fields });
      writeFileSync(file(`voter-${voter}.json`), text, { mode: 0o600 });
    }
    const path = `/api/v1/ballots/${encodeURIComponent(id)}`;
    server = await FakeServer.listen({
      'POST /api/v1/ballots': () => ({ body: { ...open, status: 'key_being_made', paper: undefined } }),
      'GET /api/v1/ballots': () => ({ body: { ballots: [open] } }),
      [`GET ${path}`]: () => ({ body: (states.length > 1 ? states.shift() : states[0]) ?? open }),
      [`POST ${path}/votes`]: () => ({ body: { ...open, cast: 1 } }),
      [`GET ${path}/record`]: () => ({ body: answered }),
      'GET /api/v1/cluster/epochs': () => ({ body: { format: 'concordat.epochs.v1', swarm_id, changes: [] } }),
    });
  });
  afterAll(async () => {
    await server.close();
    folder.remove();
  });
  beforeEach(() => {
    [states, answered] = [[], record];
    server.requests.length = 0;
  });

  it('`open` creates a poll with the voters from both --voter and the --voters file, and fails without any voter', async () => {
    writeFileSync(file('voters.txt'), 'bbb\nccc\n');
    const { exitCode, out } = await ask('open', 'Lunch?', '--voter', 'aaa', '--voters', file('voters.txt'));
    expect([exitCode, out]).toEqual([EXIT.done, expect.stringContaining('key being made') as string]);
    expect(server.requests[0]?.body).toEqual({
      question: 'Lunch?',
      voters: ['aaa', 'bbb', 'ccc'],
      duration_ms: 3_600_000,
    });
    expect(await ask('open', 'Lunch?')).toMatchObject({ exitCode: EXIT.usage });
  });

  it('`open` sends the voting rule, voter weights and weight caps', async () => {
    const voters = [{ key: 'aaa', name: 'ada', weight: 2, tags: { provider: 'north' } }, 'bbb'];
    writeFileSync(file('voters.json'), JSON.stringify(voters));
    const rule = ['--rule', 'weighted', '--threshold-percent', '60', '--turnout-percent', '50'];
    const caps = ['--cap', 'provider=30', '--cap', 'model=40'];
    expect(await ask('open', 'Lunch?', '--open', '--voters', file('voters.json'), ...rule, ...caps)).toMatchObject({
      exitCode: EXIT.done,
    });
    expect(server.requests[0]?.body).toEqual({
      question: 'Lunch?',
      voters,
      duration_ms: 3_600_000,
      secrecy: 'open',
      rule: 'weighted',
      threshold_percent: 60,
      turnout_percent: 50,
      caps: [
        { tag: 'provider', percent: 30 },
        { tag: 'model', percent: 40 },
      ],
    });
    expect(await ask('open', 'Lunch?', '--voter', 'a', '--cap', 'colour=3')).toMatchObject({ exitCode: EXIT.usage });
    writeFileSync(file('voters.json'), '[1,');
    expect(await ask('open', 'Lunch?', '--voters', file('voters.json'))).toMatchObject({ exitCode: EXIT.usage });
  });

  describe('public (non-secret) voting', () => {
    const whole = goldenOf('sdk/client/golden/ballot-open.json') as OpenBallotRecord;
    const openPaper = {
      format: BALLOT_PAPER_FORMAT,
      ...{ swarm_id: whole.swarm_id, id: whole.id, question: whole.question },
    };
    const vote = (...args: string[]) => ask('cast', id, 'reject', '--key', file('voter-1.json'), ...args, ...trusted);

    it('`cast` sends a vote and its reason only if the voter consents to a public vote with --open', async () => {
      states = [{ ...open, secrecy: 'open', paper: openPaper }];
      const refused = await vote('--reason', 'no');
      expect([refused.exitCode, refused.err]).toEqual([
        EXIT.usage,
        expect.stringContaining('your vote will be public'),
      ]);
      expect(server.requests.some(({ method }) => method === 'POST')).toBe(false);
      expect((await vote('--open', '--reason', 'no')).exitCode).toBe(EXIT.done);
      const sent = server.requests.at(-1)?.body as { voter: number; vote: string };
      expect([sent.voter, fromBase64Url(sent.vote)]).toEqual([1, Uint8Array.of(1, 110, 111)]);
    });

    it('`cast` rejects a public vote with a reason (--open --reason) if the ballot is secret', async () => {
      states = [open];
      const { exitCode, err } = await vote('--open', '--reason', 'no');
      expect([exitCode, err]).toEqual([EXIT.usage, expect.stringContaining('is secret')]);
    });

    it('`verify` prints the individual votes and the outcome', async () => {
      writeFileSync(file('open.json'), JSON.stringify(whole));
      const { exitCode, out } = await run(['ballot', 'verify', file('open.json'), ...trusted]);
      expect(exitCode).toBe(EXIT.done);
      expect(out).toMatch(/outcome\s+approved[^]*approve\W+3\W+3\W+2.332[^]*cem\W+reject\W+not on a Friday/);
    });
  });

  it('`list` shows how many voters of a ballot have voted', async () => {
    expect((await ask('list')).out).toContain('0 of 4');
  });

  it("`cast` waits for the ballot's encryption key, then sends an encrypted and signed vote", async () => {
    states = [{ ...open, status: 'key_being_made', paper: undefined }, open];
    const { exitCode, out } = await ask('cast', id, 'green', '--key', file('voter-1.json'), ...trusted);
    expect(exitCode).toBe(EXIT.done);
    expect(out).toContain('1 of 4');
    const sent = server.requests.at(-1)?.body as { voter: number; vote: string; signature: string };
    expect(sent.voter).toBe(1);
    const vote = fromBase64Url(sent.vote);
    const opened = verifyBallotPaper(paper, genesisFromJson(genesisJson), verifierPrimitives('ed25519'));
    if (!opened.holds || opened.terms === undefined) throw new Error('no secret ballot');
    const voterKey = suite.publicKeyOf(seedOf(1));
    expect(validateVotes(opened.terms, [{ voter: 1, voterKey, vote }]).some(isBallotRefusal)).toBe(false);
    const signed = ballotCastBytes(opened.digest, 1, vote);
    expect(suite.verify(voterKey, signed, fromBase64Url(sent.signature))).toBe(true);
  });

  const stolen = { ...paper, key: { ...key, public_key: key.public_shares[0] } };
  it.each([
    ['a forged ballot key', 'red', 1, stolen, EXIT.no, 'signature of member 0 is invalid'],
    [
      'a response about another ballot',
      'red',
      1,
      { ...paper, id: 'n0:0:9' },
      EXIT.no,
      'returned ballot n0:0:9 instead',
    ],
    ['an unknown choice', 'pink', 1, paper, EXIT.usage, 'The choices are: red, green, blue'],
    ['a signing key of a non-voter', 'red', 7, paper, EXIT.no, 'your signing key does not belong to a voter'],
  ])('`cast` sends no vote for %s', async (_, choice, voter, given, code, words) => {
    states = [{ ...open, paper: given }];
    const { exitCode, err } = await ask('cast', id, choice, '--key', file(`voter-${voter}.json`), ...trusted);
    expect([exitCode, err]).toEqual([code, expect.stringContaining(words) as string]);
    expect(server.requests.some(({ method }) => method === 'POST')).toBe(false);
  });

  it('`tally` saves a record that `verify` accepts offline unless it is modified', async () => {
    states = [open, { ...open, status: 'tallied' }];
    const { exitCode, out } = await ask('tally', id, '--out', file('ballot.json'), ...trusted);
    expect(exitCode).toBe(EXIT.done);
    expect(out).toMatch(/voter 3: bad_choice[^]*red\D+0[^]*green\D+2[^]*blue\D+1/);
    const verify = () => run(['ballot', 'verify', file('ballot.json'), ...trusted]);
    expect(await verify()).toEqual({ exitCode: EXIT.done, out, err: '' });
    writeFileSync(file('ballot.json'), readFileSync(file('ballot.json'), 'utf8').replace('"votes": 2', '"votes": 3'));
    expect(await verify()).toMatchObject({
      exitCode: EXIT.no,
      out: expect.stringContaining('The record is invalid') as string,
    });
  });

  it('`tally` rejects a result that does not match the votes', async () => {
    states = [{ ...open, status: 'tallied' }];
    answered = { ...record, result: record.result.toReversed() };
    const { exitCode, out, err } = await ask('tally', id, ...trusted);
    expect([exitCode, out, err]).toEqual([
      EXIT.no,
      '',
      expect.stringContaining('does not match the sum of the votes') as string,
    ]);
  });

  it("`tally` reports the ballot's status on timeout", async () => {
    const { exitCode, err } = await ask('tally', id, '--timeout', '0s', ...trusted);
    expect([exitCode, err]).toEqual([EXIT.no, expect.stringContaining('still has the status "open"') as string]);
  });
});
