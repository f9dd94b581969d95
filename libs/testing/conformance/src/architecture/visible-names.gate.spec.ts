import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const ROOT = resolve(__dirname, '../../../../..');
const FOLDERS = ['apps', 'libs', 'clients/python', 'docs', 'k8s/concordat', 'observability', 'scripts', 'systemd'];
const TEXT_FILE = /\.(md|tsx?|[cm]js|py|ya?ml|json|txt|tpl|html|service)$/;
/** Tests also run the old names, and the chart may provision with the image of an earlier release. */
const EXEMPT = /\.spec\.ts$|\/(tests\/|node_modules\/|\.)|\/(older-releases\.md|provision\.yaml)$/;
/** The heading from which a page is about the past. */
const PAST = /^## (?:\[\d|Old names)/m;
const END = '(?![\\w/-]|\\.\\w)';

/** Old names that a file needs, because it implements them or describes a difference. */
const ALLOWED = [
  /^(CHANGELOG\.md|apps\/cli\/.*\/(reference|party-clients)\.ts): party grant$/,
  /^apps\/cli\/.*: --swarm-id$/,
  /^docs\/specification-examples\.md: --(swarm-id|total-nodes|monitor-duration|output-report)$/,
];

const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8');
const captures = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, each = '']) => each);
const [reference = '', oldNames = ''] = read('docs/commands.md').split(PAST);

function commandPatterns([, oldName = '', name = '']: RegExpMatchArray): string[] {
  const subcommands = captures(reference, new RegExp(`^### concordat ${name} (.+)`, 'gm'));
  // A common word such as `key` counts as a command only before a subcommand or an option.
  const rest = /[ -]|provision/.test(oldName) ? END : ` (${[...subcommands, '--'].join('|')})`;
  // The reference links to each subcommand by its last word.
  return [
    `concordat (--json |--context \\S+ )?${oldName}${END}`,
    `commandLine\\(\\s*'${oldName.replace(' ', "', '")}'`,
    `\`${oldName}${rest}(?!\`\\]\\(#)`,
  ];
}

function optionPattern([, flag = '', commands = '']: RegExpMatchArray): string {
  const isCurrentElsewhere = new RegExp(`^\\| \`${flag}${END}`, 'm').test(reference);
  const command = isCurrentElsewhere ? `(${captures(commands, /`(.+?)`/g).join('|')}) [^\`\\n]*` : '';
  // With a placeholder, the text is the definition of the old spelling.
  return `${command}${flag}${END}(?! <)`;
}

const PATTERNS = [
  ...[...oldNames.matchAll(/^\| `(\w.*?)` *\| \[`(.+?)`/gm)].flatMap(commandPatterns),
  ...[...oldNames.matchAll(/^\| `(--\S+) .*?`(.*?)\|/gm)].map(optionPattern),
].map((source) => new RegExp(source, 'g'));

const oldNamesIn = (text: string): string[] => PATTERNS.flatMap((pattern) => text.match(pattern) ?? []);

const filesIn = (folder: string): string[] =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`);

describe('old names of commands and options', () => {
  it('appear in no document, message or comment', () => {
    const found = [...readdirSync(ROOT), ...FOLDERS.flatMap(filesIn)]
      .filter((file) => TEXT_FILE.test(file) && !EXEMPT.test(file))
      .flatMap((file) =>
        oldNamesIn(read(file).split(PAST)[0] ?? '').map((name) => `${file}: ${name.replace('`', '')}`),
      );
    expect([...new Set(found)].filter((each) => !ALLOWED.some((allowed) => allowed.test(each)))).toEqual([]);
  });

  it.each([
    'concordat key a.json',
    '`party grant`',
    '`log tail`',
    "commandLine('party', 'refresh')",
    '--protocol pbft',
    'operator add a --threshold 2',
  ])('are detected in "%s"', (text) => expect(oldNamesIn(text)).toHaveLength(1));
});
