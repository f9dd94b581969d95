import { readdirSync, readFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';

interface Source {
  readonly path: string;
  readonly text: string;
}

function sourcesIn(folder: string): Source[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return sourcesIn(path);
    return path.endsWith('.ts') && !path.endsWith('.spec.ts') ? [{ path, text: readFileSync(path, 'utf8') }] : [];
  });
}

const LIBS = resolve(__dirname, '../../..');
const sources = sourcesIn(__dirname);

/**
 * The values that the simulator may import from the engine library: the factory and message helpers, but no code that
 * implements a protocol rule.
 */
const ENGINE_VALUES = [
  'createReplica',
  'approve',
  'provenKey',
  'encodeSystemRequest',
  'resultsOf',
  'DEFAULT_REPLICA_CONFIG',
  'ReplayFilter',
  'OUTCOMES',
  'sharedRootOf',
];

const importsOf = ({ text }: Source): { readonly names: string; readonly from: string; readonly typeOnly: boolean }[] =>
  [...text.matchAll(/import (type )?\{([^}]*)\} from '([^']+)'/g)].map(([, type, names = '', from = '']) => ({
    names,
    from,
    typeOnly: type !== undefined,
  }));

describe('the check that the simulator runs production code', () => {
  it("finds the simulator's source files", () => expect(sources.length).toBeGreaterThan(20));

  it.each(sources)('$path imports only the public entry points of allowed libraries', (source) => {
    const outside = importsOf(source)
      .map(({ from }) => from)
      .filter((from) => !from.startsWith('.'));
    expect(
      outside.filter(
        (from) =>
          !/^@concordat\/(ballots|modules|protocol|consensus(\/testing)?|evidence|records|page-tree|sandbox|shared-state(\/testing)?|replica-host|guards|threat-detection)$/.test(
            from,
          ),
      ),
    ).toEqual([]);
  });

  it.each(sources)('$path imports no protocol logic from the engine', (source) => {
    const values = importsOf(source)
      .filter(({ from, typeOnly }) => from === '@concordat/consensus' && !typeOnly)
      .flatMap(({ names }) => names.split(',').map((name) => name.trim()))
      .filter((name) => name !== '' && !name.startsWith('type '));
    expect(values.filter((name) => !ENGINE_VALUES.includes(name))).toEqual([]);
  });

  it.each(sources)('$path implements no replica, and uses no real clock or unseeded randomness', ({ text }) => {
    expect(text).not.toMatch(/implements (Replica|.*\bReplica\b\s*\{)/);
    expect(text).not.toMatch(/:\s*Replica\s*=\s*\{/);
    expect(text).not.toMatch(/\bstep\([^)]*\)\s*:\s*(readonly )?Effect\[\]/);
    expect(text).not.toMatch(/\bnew Date\b|\bDate\.now\b|\bMath\.random\b|\bsetTimeout\b|from 'node:/);
  });

  const pathsWith = (pattern: RegExp): string[] =>
    sources.filter(({ text }) => pattern.test(text)).map(({ path }) => relative(LIBS, path));

  it('confirms that only three designated simulator files create replicas or their runtimes', () => {
    expect(pathsWith(/\bcreateReplica\(/)).toEqual([
      'testing/simulator/src/world/epoch-runtime.ts',
      'testing/simulator/src/world/lockstep.ts',
    ]);
    expect(pathsWith(/\bnew ReplicaHost\b/)).toEqual(['testing/simulator/src/world/watched-host.ts']);
  });

  it("confirms that the simulator never bypasses the production runtime by calling a replica's step function directly", () =>
    expect(pathsWith(/\.step\(/)).toEqual([]));
});
