import fs, {
  chmodSync,
  closeSync,
  lstatSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Files, nkeyIn } from '@concordat/provisioning';
import { genesisText, makeKey } from '@concordat/tooling';
import { LOGGER_GENESIS } from '../testing/fake-logger';
import { checkOutput, createJsonOutput, OutputFile, type OutputOptions, writeOutput } from './output-file';

let folder: string;
let warnings: string[];
const file = (name = 'out'): string => join(folder, name);
const read = (path = file()): string => readFileSync(path, 'utf8');
const output = { warning: (message: string) => void warnings.push(message), data: jest.fn() };
const write = (text: string, options: Partial<OutputOptions> = {}, path = file()): void =>
  writeOutput(path, text, { output, ...options });
const others = (): string[] => readdirSync(folder).filter((name) => name !== 'out');
const kept = (): string[] => others().map((name) => read(file(name)));
const failWith = (code: string) => (): never => {
  throw Object.assign(new Error(code), { code });
};

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'output-'));
  warnings = [];
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

describe.each([
  ['a directory', () => undefined],
  ['a directory without hard links', () => jest.spyOn(fs, 'linkSync').mockImplementation(failWith('EPERM'))],
  ['a mounted file', () => jest.spyOn(fs, 'renameSync').mockImplementation(failWith('EBUSY'))],
])('an output in %s', (_, prepare) => {
  const LARGE = 'x'.repeat(3 << 20);

  it.each([
    ['an empty file', '', 'new', undefined, []],
    ['an identical file', LARGE, LARGE, undefined, []],
    [
      'a file that it supersedes',
      'ne',
      'new',
      (earlier: string, next: string) => read(next).startsWith(read(earlier)),
      [],
    ],
    ['another file', 'old', 'new', undefined, ['old']],
    ['a file that differs in its last byte', `${LARGE}a`, `${LARGE}b`, undefined, [`${LARGE}a`]],
    ['a file that its rule cannot read', 'old', 'new', failWith('EIO'), ['old']],
    ['any file, if it is empty itself', 'old', '', undefined, ['old']],
  ])('loses nothing when it replaces %s', (_, earlier, next, supersedes, expected) => {
    writeFileSync(file(), earlier);
    prepare();
    write(next, supersedes && { supersedes });
    expect([read(), kept()]).toEqual([next, expected]);
    expect(warnings).toEqual(others().map((name) => expect.stringContaining(`kept as ${file(name)}.`) as string));
  });
});

describe('an output file', () => {
  it('leaves the earlier file in place until it is committed', () => {
    write('old');
    {
      using unfinished = new OutputFile(file(), { output });
      unfinished.write('ne');
      expect(read()).toBe('old');
    }
    expect([read(), others()]).toEqual(['old', []]);
  });

  it('keeps the output of a concurrent run that takes the name first', () => {
    write('old');
    const { renameSync } = fs;
    jest.spyOn(fs, 'renameSync').mockImplementationOnce((from, to) => {
      renameSync(from, to);
      write('concurrent');
    });
    write('new', { supersedes: (earlier) => read(earlier) === 'old' });
    expect([read(), kept()]).toEqual(['new', ['concurrent']]);
  });

  it('names the earlier file if it fails after moving that file', () => {
    write('old');
    jest.spyOn(fs, 'linkSync').mockImplementation(failWith('ENOSPC'));
    const { renameSync } = fs;
    jest.spyOn(fs, 'renameSync').mockImplementationOnce(renameSync).mockImplementation(failWith('ENOSPC'));
    expect(() => write('new')).toThrow('cannot be written (ENOSPC)');
    expect([kept(), warnings]).toEqual([['old'], [expect.stringContaining(String(others()[0]))]]);
  });

  it.each(['', 'old'])('follows a link whose target is missing or has content (%j)', (earlier) => {
    if (earlier !== '') writeFileSync(file('target'), earlier);
    symlinkSync('target', file());
    write('new');
    expect([lstatSync(file()).isSymbolicLink(), read(file('target'))]).toEqual([true, 'new']);
    expect(warnings).toHaveLength(earlier === '' ? 0 : 1);
  });

  it('writes to a descriptor whose file has no name, as standard output can be', () => {
    const descriptor = openSync(file(), 'w+');
    rmSync(file());
    write('new', {}, `/dev/fd/${descriptor}`);
    expect([readFileSync(descriptor, 'utf8'), readdirSync(folder)]).toEqual(['new', []]);
    closeSync(descriptor);
  });

  it('is readable only by its owner, unless it is public', () => {
    write('values');
    write('epochs', { isPublic: true }, file('public'));
    writeFileSync(file('plain'), '');
    const modes = ['out', 'public', 'plain'].map((name) => statSync(file(name)).mode & 0o777);
    expect(modes.slice(0, 2)).toEqual([0o600, modes[2]]);
  });

  it('gives a stream no provisional content that is discarded', () => {
    {
      using stream = new OutputFile('-', { output, isProvisional: true });
      stream.write('discarded');
    }
    write('whole', { isProvisional: true }, '-');
    expect(output.data.mock.calls).toEqual([['whole']]);
  });

  it("has the earlier file's mode, unless it is private", () => {
    write('old');
    chmodSync(file(), 0o640);
    write('new');
    expect(statSync(file()).mode & 0o777).toBe(0o640);
    write('secret', { isPrivate: true });
    expect(statSync(file()).mode & 0o777).toBe(0o600);
  });

  it('never copies private content into a file that it cannot rename', () => {
    writeFileSync(file(), '');
    jest.spyOn(fs, 'renameSync').mockImplementation(failWith('EPERM'));
    expect(() => write('secret', { isPrivate: true })).toThrow('cannot be written (EPERM)');
    expect([read(), others()]).toEqual(['', []]);
  });

  it('is written in a read-only directory only if nothing has to be kept', () => {
    writeFileSync(file(), '');
    const { openSync: open } = fs;
    jest
      .spyOn(fs, 'openSync')
      .mockImplementation((path, ...rest) =>
        String(path).startsWith(`${file()}.`) ? failWith('EACCES')() : open(path, ...rest),
      );
    jest.spyOn(fs, 'copyFileSync').mockImplementation(failWith('EACCES'));
    checkOutput(file());
    write('first');
    expect(() => checkOutput(file())).toThrow('EACCES');
    expect(() => write('second')).toThrow('EACCES prevents a copy');
    expect(read()).toBe('first');
  });

  it.each([
    ['a private key', () => makeKey(file(), 'ed25519')],
    ['a private key', () => nkeyIn(new Files(), file())],
    ['a private key', () => writeFileSync(file(), '-----BEGIN PRIVATE KEY-----\n')],
    ['a genesis', () => writeFileSync(file(), genesisText(LOGGER_GENESIS))],
  ])('neither replaces nor moves %s', (what, create) => {
    create();
    const before = read();
    expect(() => write('new')).toThrow(`is ${what}`);
    expect(() => checkOutput(file())).toThrow(`is ${what}`);
    expect([read(), others()]).toEqual([before, []]);
  });

  it.each([
    ['.', 'EISDIR'],
    ['missing/out', 'ENOENT'],
  ])('is refused in advance at %s', (name, code) => {
    expect(() => checkOutput(file(name))).toThrow(`cannot be written (${code})`);
  });

  it('is refused if it must be new, and another run creates it first', () => {
    jest.spyOn(fs, 'fsyncSync').mockImplementationOnce(() => writeFileSync(file(), 'concurrent'));
    expect(() => createJsonOutput(file(), 1, { output })).toThrow('already exists');
    expect([read(), others()]).toEqual(['concurrent', []]);
  });
});

describe('the source of the command', () => {
  const WRITES =
    /(?<!\?\.)\b(writeFile|appendFile|copyFile|cp|rename|truncate)(Sync)?\(|createWriteStream|replaceFile|renameFile|DraftFile|\bopen(Sync)?\([^,()]+, '(?!r')|Files\(.*\)\.(write|keep)\(/;
  /** These files write no output of a command. */
  const EXEMPT = [
    'contexts/context-store.ts',
    'contexts/follow-successor.ts',
    'discovery/known-swarms.ts',
    'lock/wrapper-process.ts',
    'log/export-body.ts',
  ];

  it('writes files only through OutputFile', () => {
    const source = join(__dirname, '..');
    const writers = readdirSync(source, { recursive: true, encoding: 'utf8' })
      .map((name) => name.replaceAll('\\', '/'))
      .filter((name) => /(?<!\.spec)\.ts$/.test(name) && !name.startsWith('testing/'))
      .filter((name) => WRITES.test(read(join(source, name))));
    expect(writers.sort()).toEqual([
      ...EXEMPT,
      'output/earlier-file.ts',
      'output/output-file.ts',
      'output/standard-output.ts',
    ]);
  });
});
