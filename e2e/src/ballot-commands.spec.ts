import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { concordat } from './testing/command-line';
import { Swarm } from './testing/swarm';

/** The timeout for key generation and for a tally. Each takes seconds of computation, and longer on a busy machine. */
const WAIT_MS = 200_000;
const TEST_TIMEOUT_MS = 3 * WAIT_MS;

describe('a secret ballot from the command line', () => {
  let swarm: Swarm;

  beforeAll(async () => {
    swarm = await Swarm.start({});
  });

  afterAll(() => swarm.stop());

  it(
    'is tallied while one member is down, and its result verifies offline',
    async () => {
      const file = (name: string): string => join(swarm.folder, name);
      const patience = ['--genesis', file('genesis.json'), '--timeout', `${WAIT_MS}ms`];
      const done = async (...args: readonly string[]): Promise<Record<string, unknown>> => {
        const { exitCode, body } = await concordat(...args);
        expect({ args, exitCode, body }).toMatchObject({ exitCode: 0 });
        return body;
      };
      const at = (index: number): string[] => ['--server', swarm.member(index).url];

      const voters = ['ada', 'ben', 'cem'];
      const keys = [];
      for (const name of voters) keys.push((await done('setup', 'key', file(`${name}.json`)))['public_key']);
      writeFileSync(file('voters.txt'), keys.join('\n'));
      const { ballot } = await done(
        'ballot',
        'open',
        'Deploy?',
        '--choice',
        'yes',
        '--choice',
        'no',
        '--voters',
        file('voters.txt'),
        ...at(0),
      );
      const id = String(ballot);

      await swarm.decideEverywhere('catch up');
      const cast = (name: string, choice: string, member: number) =>
        concordat('ballot', 'cast', id, choice, '--key', file(`${name}.json`), ...patience, ...at(member));
      expect(await cast('ada', 'no', 1)).toMatchObject({ exitCode: 0, body: { cast: 1 } });
      expect(await cast('ada', 'yes', 1)).toMatchObject({ exitCode: 1, body: { error: { code: 'HAS_VOTED' } } });
      await swarm.member(3).end('SIGKILL');
      expect((await cast('ben', 'yes', 0)).exitCode).toBe(0);
      expect((await cast('cem', 'no', 2)).exitCode).toBe(0);

      await swarm.decideEverywhere('catch up');
      const proof = await done('ballot', 'tally', id, '--out', file('ballot.json'), ...patience, ...at(1));
      const result = [
        { choice: 'yes', votes: 1 },
        { choice: 'no', votes: 2 },
      ];
      expect(proof).toMatchObject({ question: 'Deploy?', cast: 3, invalid: [], result });

      const offline = () => concordat('ballot', 'verify', file('ballot.json'), '--genesis', file('genesis.json'));
      expect(await offline()).toEqual({ exitCode: 0, body: proof });
      writeFileSync(file('ballot.json'), readFileSync(file('ballot.json'), 'utf8').replace('"votes": 2', '"votes": 3'));
      expect(await offline()).toMatchObject({ exitCode: 1 });
    },
    TEST_TIMEOUT_MS,
  );
});
