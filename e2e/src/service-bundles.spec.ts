import { isAscii } from 'node:buffer';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

const APPS = join(__dirname, '../../dist/apps');
const SERVICES = ['consensus-node', 'memory-logger', 'orchestrator', 'security-monitor', 'validator'];

const filesOf = (service: string, extension: string): string[] =>
  readdirSync(join(APPS, service)).filter((name) => name.endsWith(extension));

const read = (service: string, file: string): Buffer => readFileSync(join(APPS, service, file));

/** Runs a service without settings, so that it exits at once, and returns the bundle files that it has loaded. */
function filesLoadedBy(service: string): string[] {
  const script = `process.on('exit', () => console.log(JSON.stringify(Object.keys(require.cache))));
    require(process.argv[1]);`;
  const directory = join(APPS, service);
  const args = ['-e', script, join(directory, 'main.cjs')];
  const { stdout, stderr } = spawnSync(process.execPath, args, { env: {}, encoding: 'utf8' });
  expect(stderr).toContain('bad settings');
  return (JSON.parse(stdout) as string[]).filter((path) => dirname(path) === directory).map((path) => basename(path));
}

describe.each(SERVICES)('the JavaScript bundle of the service %s', (service) => {
  it('contains only ASCII characters, which V8 stores in one byte each', () => {
    expect(filesOf(service, '.cjs').filter((file) => !isAscii(read(service, file)))).toEqual([]);
  });

  it('loads all of its files at startup, except any for tracing, passkeys or worker threads', () => {
    const loaded = filesLoadedBy(service);
    const optional = service === 'consensus-node' ? ['demo.cjs', 'tracing.cjs', 'webauthn.cjs', 'worker.cjs'] : [];
    expect(filesOf(service, '.cjs').filter((file) => !loaded.includes(file))).toEqual(optional);
  });
});

it("a member's JavaScript bundle contains the fault simulator only in the file that serves the demo endpoint", () => {
  const hasSimulator = (file: string): boolean => read('consensus-node', file).includes('SimulatedMember');
  expect(filesOf('consensus-node', '.cjs').filter(hasSimulator)).toEqual(['demo.cjs']);
});

it("the auditing service's JavaScript bundle contains no consensus, API gateway or storage code", () => {
  const sources = filesOf('validator', '.map').flatMap(
    (file) => (JSON.parse(read('validator', file).toString()) as { readonly sources: readonly string[] }).sources,
  );
  expect(sources.filter((source) => /libs\/core\/(protocol|evidence)\//.test(source))).not.toEqual([]);
  expect(
    sources.filter((source) => /libs\/\w+\/(consensus|gateway|records|replica-host|storage)\//.test(source)),
  ).toEqual([]);
});
