import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@concordat/client';
import { createSigner, nativeHash, readKeyFile, signatureSuite } from '@concordat/crypto';
import { encodeEvidence } from '@concordat/evidence';
import {
  Committee,
  digest,
  epoch,
  genesisFromJson,
  memberIndex,
  PREDECESSOR_SNAPSHOT,
  sequence,
  swarmId,
  view,
} from '@concordat/protocol';
import { appPrefix } from '@concordat/shared-state';
import { until } from '@concordat/until';
import { CLI } from './testing/command-line';
import { INPUTS, OUTPUTS, PATHS_ONLY, REFUSED_OUTPUTS } from './testing/file-arguments';
import { LocalUp } from './testing/local-up';

const work = mkdtempSync(join(tmpdir(), 'concordat-streams-'));
const file = (name: string): string => join(work, name);
const SWARM = '.concordat/local';
const env: Record<string, string> = { PATH: process.env['PATH'] ?? '', HOME: work, NODE: process.execPath, CLI };
let up: LocalUp;
let runs = 0;

interface Ran {
  readonly exitCode: number;
  readonly out: string;
  readonly err: string;
}

function shell(script: string): Promise<Ran> {
  const start = 'set -o pipefail; umask 022; concordat() { "$NODE" "$CLI" "$@"; }';
  const options = { cwd: work, env: { ...env, N: String(++runs) }, maxBuffer: Infinity };
  return new Promise((done) => {
    const child = execFile('bash', ['--norc', '-c', `${start}\n${script}`], options, (error, out, err) =>
      done({ exitCode: error === null ? 0 : Number(error.code), out, err }),
    );
    child.stdin?.end();
  });
}

async function succeed(script: string): Promise<string> {
  const ran = await shell(script);
  if (ran.exitCode !== 0) throw new Error(`${script} exited with ${ran.exitCode}: ${ran.out}${ran.err}`);
  return ran.out;
}

const json = async (line: string): Promise<Record<string, unknown>> =>
  JSON.parse(await succeed(`concordat ${line} --json`)) as Record<string, unknown>;
const field = async (line: string, name: string): Promise<string> => String((await json(line))[name]);
const withArgument = (line: string, argument: string): string => `concordat ${line.replace('@', argument)}`;

/** Returns evidence that node-3 has signed two COMMITs for one sequence. */
function equivocation(): Uint8Array {
  const genesis = genesisFromJson(JSON.parse(readFileSync(file('genesis.json'), 'utf8')));
  const domain = { swarmId: swarmId(nativeHash, genesis), tableHash: new Committee(genesis.table, nativeHash).hash };
  const { privateKey } = readKeyFile(file(`${SWARM}/node-3/key.json`));
  const signer = createSigner({ suite: signatureSuite('ed25519'), privateKey, hash: nativeHash, domain });
  const accused = memberIndex(3);
  const commit = (digit: string) => {
    const place = { kind: 'commit', epoch: epoch(0), view: view(0), sequence: sequence(7) } as const;
    const statement = { ...place, digest: digest(digit.repeat(64)), sender: accused };
    return { statement, signature: signer.signStatement(statement) };
  };
  return encodeEvidence({ kind: 'equivocation', accused, first: commit('a'), second: commit('b') });
}

beforeAll(async () => {
  mkdirSync(file(SWARM), { recursive: true });
  up = await LocalUp.launch({ command: process.execPath, args: [CLI], env }, file(SWARM), ['--threshold']);
  writeFileSync(file('other.json'), '{"other":1}');
  writeFileSync(file('salt.txt'), 's'.repeat(32));
  writeFileSync(file('txn.json'), '{"then":[{"op":"put","key":"txn","value":"1"}]}');
  writeFileSync(file('app.mjs'), 'export const calls = { echo: (x) => x }, queries = calls;');
  env['KEY'] = await field('setup key member.json', 'public_key');
  env['MEMBER'] = up.urlOf('node-0');
  env['SIGNER'] = `--operator-key ${SWARM}/operator.json`;
  env['UNTIL'] = new Date(Date.now() + 30 * 86_400_000).toISOString();
  await succeed(`set -e
    cp ${SWARM}/genesis.json .; echo "$KEY" >voters.txt; echo '# no users' >nats.conf
    concordat state put a 1; concordat state put a/1 1; concordat state export a/ --out keys.jsonl
    concordat app deploy one app.mjs; echo >>app.mjs; concordat app deploy one app.mjs
    concordat app export one --out app.jsonl
    concordat ticket policy set free --rule 0; concordat ticket policy set voted --rule 1 --approver member.json
    concordat client grant agent
    concordat state limits --keys 6000 --out change.json; concordat state limits --keys 7000 --out unsubmitted.json
    concordat operator change sign - <change.json >signed.json
    concordat audit epochs --out epochs.json; concordat operator snapshot save saved.snapshot
    concordat setup genesis --nodes 1 --keys next --from-snapshot saved.snapshot --out next.json
    concordat operator sign-succession $SIGNER --successor next.json --snapshot saved.snapshot --out succession.json
    concordat member prove-key --node-id new --key member.json --out key-proof.json
    concordat party init alpha --host localhost --dir alpha
    concordat context add old --genesis genesis.json --server $MEMBER --key member.json
    rm -f .config/concordat/current-context`);
  writeFileSync(file('evidence.bin'), equivocation());
  env['CHANGE'] = await field('operator change show change.json', 'id');
  env['UNSUBMITTED'] = await field('operator change show unsubmitted.json', 'id');
  env['OPEN'] = await field('ticket request --kind voted --once open --arguments 2', 'id');
  env['ENDED'] = await field('ticket request --kind free --once ended --arguments-file other.json', 'id');
  env['BALLOT'] = await field('ballot open Why? --choice a --choice b --voters voters.txt', 'ballot');
  env['OPERATOR'] = 'operator-1';
  env['GUARD'] = 'security-monitor';
  await until('the swarm has a key', () => succeed('concordat audit swarm-key --out swarm-key.json'));
  env['PROPOSAL'] = await field('decide 1 --cert decision.json', 'proposal_id');
  await succeed(`set -e
    concordat ticket revoke $ENDED; concordat ticket receipt $ENDED --out receipt.json
    concordat ballot cast $BALLOT a --key member.json; concordat ballot tally $BALLOT --out ballot.json
    concordat proposal get $PROPOSAL --compact --cert compact.json`);
  await until('the logger has entries', () => succeed('concordat audit log export log.jsonl'));
}, 600_000);
afterEach(() => expect(existsSync(file('-'))).toBe(false));
afterAll(async () => {
  await up.stop();
  rmSync(work, { recursive: true, force: true });
});

/** Returns `COMMAND --flag` for each option that names a file, and `COMMAND` for a positional argument. */
async function fileArguments(command: string): Promise<string[]> {
  const help = await succeed(`concordat ${command} --help`);
  const [usage = ''] = help.split('\n');
  if (!usage.endsWith('[options] [command]')) {
    const flags = help.matchAll(/^ {2}(--[\w-]+)(?:, --[\w-]+)? <file>/gm).map(([, flag]) => `${command} ${flag}`);
    return [...flags, ...(/[<[]file/.test(usage) ? [command] : [])];
  }
  const found: string[] = [];
  for (const [, name] of help.matchAll(/^ {2}([a-z][\w-]*) {2,}\S/gm))
    if (name !== 'help') found.push(...(await fileArguments(`${command} ${name}`.trim())));
  return found;
}

it('the tables have every argument that names a file, except private keys', async () => {
  const lines = [...[...INPUTS, ...OUTPUTS].map(([line]) => line), ...REFUSED_OUTPUTS, ...PATHS_ONLY];
  const isListed = (argument: string): boolean => {
    const [command, flag] = argument.split(/ (?=--)/);
    return lines.some((line) => line.startsWith(`${command} `) && /(--[\w-]+) @/.exec(line)?.[1] === flag);
  };
  const isKey = /--(n?key|key-file|(operator|member|access|nats|log)-key(-out)?)$/;
  const all = await fileArguments('');
  expect(all).toEqual(expect.arrayContaining(['verify', 'audit log tickets --export']));
  expect(all.filter((argument) => !isKey.test(argument) && !isListed(argument))).toEqual([]);
}, 600_000);

it.each(INPUTS.map(([line, name, exitCode = 0]) => ({ line, name, exitCode })))(
  '`$line` reads $name from standard input and from a pipe',
  async ({ line, name, exitCode }) => {
    const unread = /ENOENT|cannot be read|cannot access|not JSON/;
    expect((await shell(withArgument(line, 'no/file'))).err).toMatch(unread);
    for (const script of [`cat ${name} | ${withArgument(line, '-')}`, withArgument(line, `<(cat ${name})`)])
      expect(await shell(script)).toMatchObject({ exitCode, err: expect.not.stringMatching(unread) as string });
  },
);

it.each(OUTPUTS.map(([line, check, isPublic = false]) => ({ line, check, isPublic })))(
  '`$line` writes only its data to standard output or a pipe, and fails on a full disk',
  async ({ line, check, isPublic }) => {
    await succeed(
      `set -e; ${withArgument(line, '-')} 2>report | cat >got || { cat report; false; }; test -s report; N=$N-1; ${check}`,
    );
    await succeed(`set -e; ${withArgument(line, '>(cat >got)')} >report; wait $!; test -s report; N=$N-1; ${check}`);
    const full = { exitCode: 2, out: '', err: expect.stringContaining('cannot be written (ENOSPC)') as string };
    expect(await shell(withArgument(line, '/dev/full'))).toMatchObject(full);
    expect(await shell(`${withArgument(line, '-')} >/dev/full`)).toMatchObject(full);
    await succeed(`rm got; ${withArgument(line, 'got')}`);
    expect(statSync(file('got')).mode & 0o777).toBe(isPublic ? 0o644 : 0o600);
  },
);

it.each(REFUSED_OUTPUTS)('`%s` writes nothing to standard output if it fails', async (line) => {
  const { exitCode, out } = await shell(withArgument(line, '-'));
  expect([exitCode === 0, out]).toEqual([false, '']);
});

it.each(PATHS_ONLY)('`%s` refuses "-"', async (line) => {
  const { exitCode, err } = await shell(withArgument(line, '-'));
  expect([exitCode, err]).toEqual([2, expect.stringMatching(/cannot be "-"|cannot both use standard input/)]);
});

describe('standard output', () => {
  const KEYS = 1_200;
  beforeAll(async () => {
    const pairs = Array.from({ length: KEYS }, (_, at) => ({ key: `big/${at}`, value: 'x'.repeat(1_000) }));
    writeFileSync(file('big.json'), JSON.stringify(pairs));
    await succeed('concordat state import big.json && concordat state export big/ --out big.jsonl');
  });

  it.each(['--version', '--help', 'help options', 'status', 'status --json', 'state get a', 'state watch --after 0'])(
    '`%s` fails on a full disk',
    async (line) => {
      const { exitCode, err } = await shell(`concordat ${line} >/dev/full`);
      expect([exitCode === 0, err]).toEqual([false, expect.stringContaining('cannot be written (ENOSPC)')]);
    },
  );

  describe.each(['state export big/', 'state list big/'])('of `%s`', (line) => {
    it.each([
      ['EFBIG', `trap '' XFSZ; ulimit -f 8; concordat ${line} >part`],
      ['EBADF', `concordat ${line} 1<genesis.json`],
    ])('fails with %s', async (code, script) => {
      expect(await shell(script)).toMatchObject({ exitCode: 2, err: expect.stringContaining(code) as string });
    });

    it('arrives whole at a slow reader', async () => {
      const slowly = 'count=0; while read -r; do count=$((count + 1)); done; echo $count';
      expect(await succeed(`concordat ${line} | { ${slowly}; }`)).toBe(`${KEYS}\n`);
    });

    it('may be closed by its reader', async () => {
      expect(await shell(`concordat ${line} | head -c 1`)).toMatchObject({
        exitCode: 0,
        err: expect.not.stringContaining('concordat:') as string,
      });
    });
  });

  it.each(['/dev/stdout >>job.log', 'job.log >>job.log', '/dev/fd/3 3>>job.log'])(
    'keeps its name and earlier lines with --out %s',
    async (target) => {
      await succeed(`echo earlier >job.log; concordat state export a/ --out ${target}`);
      expect(readFileSync(file('job.log'), 'utf8')).toBe(`earlier\n${readFileSync(file('keys.jsonl'), 'utf8')}`);
    },
  );
});

it.each([
  ['verify - --genesis -', 'both use standard input'],
  ['verify - --epochs /dev/stdin', 'both use standard input'],
  ['state put a --genesis - <genesis.json', 'both use standard input'],
  ['audit swarm-key --out - --checkpoint /dev/stdout', 'both use standard output'],
  ['audit log tickets --csv --export -', 'both use standard output'],
  ['state export --out /dev/stderr', 'names standard error'],
])('`%s` is refused', async (line, message) => {
  expect(await shell(`concordat ${line}`)).toEqual({
    exitCode: 2,
    out: '',
    err: expect.stringContaining(message) as string,
  });
});

it('an import that skips the keys of an application is incomplete', async () => {
  writeFileSync(file('foreign.json'), JSON.stringify({ key: `${appPrefix('one')}n`, value: '1' }));
  expect(await shell('concordat state import foreign.json')).toMatchObject({ exitCode: 7, out: '0 imported\n' });
});

it('a list of tickets that its default limit cuts is incomplete', async () => {
  await using swarm = await connect({ context: file('agent/context.json') });
  await succeed('concordat ticket policy set many --rule 0 --requester node-0/agent');
  await Promise.all(
    Array.from({ length: 51 }, (_, at) => swarm.tickets.request({ kind: 'many', key: String(at), arguments: at })),
  );
  const exitCodes = [];
  for (const option of ['', '--limit 50', '--allow-partial'])
    exitCodes.push((await shell(`concordat ticket list --kind many ${option}`)).exitCode);
  expect(exitCodes).toEqual([7, 0, 0]);
});

it('a successor gets a copy of a snapshot from a pipe', async () => {
  await succeed(`set -e
    concordat party init solo --host localhost --dir solo
    cat saved.snapshot |
      concordat party found --swarm solo --dir solo solo/solo.party.json --stopped-at ${new Date().toISOString()} --from-snapshot -`);
  expect(readFileSync(file(`solo/${PREDECESSOR_SNAPSHOT}`))).toEqual(readFileSync(file('saved.snapshot')));
});

it('an export of keys is private even if it replaces a file that others could read', async () => {
  await succeed('cp keys.jsonl shared; chmod 644 shared; concordat state export a/ --out shared');
  expect(statSync(file('shared')).mode & 0o777).toBe(0o600);
});
