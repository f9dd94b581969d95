import { mkdirSync, mkdtempSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { type CliError } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { Command } from 'commander';
import { genesisOption } from '../discovery/parts';
import { deferSwarm } from '../discovery/swarm-option';
import { Output } from '../output/output';
import { Session } from '../session';
import { CapturedSurroundings } from '../testing/captured';

interface Case {
  readonly title: string;
  readonly command?: string;
  readonly context?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly files?: object;
  readonly fields?: object;
}

const json = (path: string): unknown => JSON.parse(readFileSync(join(__dirname, '../../../../libs', path), 'utf8'));
const TABLE = json('sdk/client/src/contexts/resolver-cases.json') as { files: Record<string, object>; cases: Case[] };
const GENESIS = JSON.stringify((json('core/protocol/golden/genesis.json') as { fields: object }).fields);
const AGENT = 'agent/context.json';
const top = temporaryFolder();
const before = process.cwd();

afterAll(() => {
  process.chdir(before);
  top.remove();
});

function sessionFor({ env, files, fields }: Case): Session {
  const root = realpathSync(mkdtempSync(join(top.path, 'case-')));
  process.chdir(root);
  const contents = { ...TABLE.files, [AGENT]: { ...TABLE.files[AGENT], ...fields }, ...files };
  for (const [path, content] of Object.entries<unknown>(contents)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, typeof content === 'string' ? content.replace('GENESIS', GENESIS) : JSON.stringify(content));
  }
  const variables = JSON.stringify({ HOME: 'ROOT/home', TMPDIR: 'ROOT', ...env }).replaceAll('ROOT', root);
  const surroundings = new CapturedSurroundings(JSON.parse(variables) as Case['env']);
  return new Session(new Output(surroundings, false));
}

describe("the command, in the cases of the clients' resolvers", () => {
  const cases = TABLE.cases.filter(({ command }) => command !== undefined);

  it.each(cases)('resolves to $command where a program $title', async (each) => {
    const session = sessionFor(each);
    const command = new Command().addOption(genesisOption('genesis')).setOptionValue('context', each.context);
    const resolve = deferSwarm(command, session);
    const selected = await resolve().then(
      () => relative('.', session.target.context?.file ?? String(command.getOptionValue('genesis'))),
      (thrown: unknown) => (thrown as CliError).code,
    );
    expect(selected).toBe(each.command);
  });
});
