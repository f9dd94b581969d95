import { EXIT } from '@concordat/tooling';
import { COMMAND_GROUPS } from './help/command-groups';
import { run } from './testing/captured';

describe('the command line', () => {
  const refused = [
    { name: 'an unknown command', args: ['frobnicate'], says: "unknown command 'frobnicate'" },
    { name: 'a command without its parent', args: ['provision'], says: 'Did you mean `concordat setup provision`?' },
    { name: 'a command of another parent', args: ['party', 'grant', 'x'], says: '`concordat client grant`' },
    { name: 'a command of two parents', args: ['rotate'], says: ' rotate` or `concordat ' },
    { name: 'an unknown option', args: ['status', '--frob'], says: "unknown option '--frob'" },
    { name: 'a missing argument', args: ['proposal', 'get'], says: "missing required argument 'id'" },
    { name: 'a surplus argument', args: ['status', 'now'], says: 'too many arguments' },
    {
      name: 'an unknown category',
      args: ['proposal', 'submit', '1', '--category', 'x'],
      says: 'Allowed choices are general',
    },
    {
      name: 'an unknown priority',
      args: ['proposal', 'submit', '1', '--priority', 'x'],
      says: 'Allowed choices are low',
    },
    { name: 'a timeout below 1 s', args: ['proposal', 'submit', '1', '--timeout', '999ms'], says: 'from 1s to 1m' },
    { name: 'an invalid proposer id', args: ['proposal', 'submit', '1', '--proposer', 'a b'], says: 'A-Z a-z 0-9 _ -' },
    { name: 'a limit in exponent notation', args: ['proposal', 'history', '--limit', '1e1'], says: 'from 1 to 100' },
    { name: 'a NATS URL as --server', args: ['status', '--server', 'nats://a:1'], says: 'http://127.0.0.1:8002' },
    { name: 'an unknown engine', args: ['up', '--engine', 'raft'], says: 'Allowed choices are pbft, hotstuff' },
    {
      name: 'an unknown engine for `lab bench`',
      args: ['lab', 'bench', '--engine', 'raft'],
      says: 'Allowed choices are pbft',
    },
    { name: 'a swarm without members', args: ['up', '--nodes', '0'], says: 'from 1 to 100' },
    { name: 'a swarm name with a dot', args: ['up', '--swarm', 'a.b'], says: 'A-Z a-z 0-9 _ -' },
    { name: 'a port above 65535', args: ['up', '--port', '65536'], says: 'from 1 to 65535' },
    {
      name: 'an unknown scenario',
      args: ['lab', 'bench', '--scenario', 'x'],
      says: 'Allowed choices are one-in-flight',
    },
    { name: 'a benchmark duration of 0', args: ['lab', 'bench', '--duration', '0'], says: 'a number above 0' },
    { name: 'a non-numeric seed', args: ['lab', 'simulate', '--seed', 'x'], says: 'a whole number from 0' },
    {
      name: '--count with --duration',
      args: ['lab', 'simulate', '--count', '2', '--duration', '1m'],
      says: 'not both',
    },
    { name: 'an empty proposal id', args: ['proposal', 'get', ''], says: 'It must be a proposal id' },
    { name: 'a malformed proposal id', args: ['proposal', 'why', 'n0'], says: 'It must be a proposal id' },
    {
      name: 'an empty ballot id',
      args: ['ballot', 'cast', '', 'yes', '--key', 'k'],
      says: 'It must be a proposal id',
    },
    { name: 'a malformed ballot id', args: ['ballot', 'tally', '..'], says: 'It must be a proposal id' },
    { name: 'a missing command', args: [], says: 'specify a command' },
  ];
  it.each(refused)('rejects $name with exit code 2', async ({ args, says }) => {
    const { exitCode, out, err } = await run(args);
    expect({ exitCode, out }).toEqual({ exitCode: EXIT.usage, out: '' });
    expect(err).toContain(says);
  });

  it('prints errors as JSON with --json before or after the command', async () => {
    for (const args of [
      ['--json', 'proposal', 'get'],
      ['proposal', 'get', '--json'],
    ]) {
      const { exitCode, out, err } = await run(args);
      expect({ exitCode, out }).toEqual({ exitCode: EXIT.usage, out: '' });
      expect(JSON.parse(err)).toEqual({ error: { code: 'USAGE', message: "missing required argument 'id'" } });
    }
  });

  it('does not parse arguments after -- as options', async () => {
    const { err } = await run(['frobnicate', '--', '--json']);
    expect(err).toBe("concordat: unknown command 'frobnicate'\n");
  });

  it.each(['up', 'setup genesis', 'lab bench'])('%s --help lists the consensus engines', async (command) => {
    const { exitCode, out } = await run([...command.split(' '), '--help']);
    expect(exitCode).toBe(EXIT.done);
    expect(out.replaceAll(/\s+/g, ' ')).toContain(
      '--engine <engine> consensus engine: pbft needs fewer steps, hotstuff fewer messages (choices: "pbft", "hotstuff"',
    );
  });

  it('--help lists only public commands, and exits with code 0', async () => {
    const { exitCode, out } = await run(['--help']);
    expect(exitCode).toBe(EXIT.done);
    const commands = [...out.matchAll(/^ {2}([a-z][a-z-]+) {2,}[A-Z]/gm)].map(([, name]) => name);
    expect(commands).toEqual([...Object.values(COMMAND_GROUPS).flatMap((group) => Object.keys(group)), 'help']);
  });

  it('--help lists at most 24 commands, in at most 50 lines of 80 columns', async () => {
    const lines = (await run(['--help'])).out.trimEnd().split('\n');
    expect(lines.filter((line) => /^ {2}[a-z]/.test(line)).length).toBeLessThanOrEqual(24);
    expect(lines.length).toBeLessThanOrEqual(50);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });

  it('describes a connection option only in `help options`, and names it in the commands that take it', async () => {
    const helpOf = async (name: string): Promise<string> => (await run(['help', ...name.split(' ')])).out;
    expect(await helpOf('options')).toContain('--server <url>');
    expect(await helpOf('status')).toMatch(/--json --context\n {2}--swarm --server\n/);
    expect(await helpOf('status')).not.toContain('--server <url>');
    expect(await helpOf('setup key')).not.toMatch(/--server|--context/);
    expect(await helpOf('audit log tail')).toMatch(/--server <url> +URL of the memory logger/);
  });

  it('reports an unexpected exception as INTERNAL with exit code 1', async () => {
    const broken = (program: import('commander').Command): void => {
      program.command('break').action(() => {
        throw new Error('broken inside');
      });
    };
    expect(await run(['break', '--json'], {}, [broken])).toEqual({
      exitCode: EXIT.no,
      out: '',
      err: '{"error":{"code":"INTERNAL","message":"broken inside"}}\n',
    });
  });
});
