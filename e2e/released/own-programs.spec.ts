import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../src/testing/swarm';
import { NEWEST_RELEASE, rootOf } from './builds';
import { DIFFERENCES } from './own-programs/differences';
import { NOTES } from './own-programs/example-notes';
import { ExampleRunner } from './own-programs/example-runner';
import { examplesOf } from './own-programs/examples';

describe(`the examples in the documentation of ${NEWEST_RELEASE.version}`, () => {
  it('run with the current clients, except for the listed ones', async () => {
    const { programs, fragments } = examplesOf(rootOf(NEWEST_RELEASE));
    process.stdout.write(
      `${[`${fragments.length} blocks are fragments, and do not run:`, ...fragments].join('\n  ')}\n`,
    );
    const runner = await ExampleRunner.create();
    const failures = new Map<string, string>();
    for (const program of programs)
      await runner.run(program).catch((error: unknown) => failures.set(program.name, String(error)));

    const listed = DIFFERENCES.flatMap(({ examples }) => examples);
    expect(programs.length).toBeGreaterThan(failures.size);
    expect({
      notListed: [...failures].filter(([name]) => !listed.includes(name)),
      noLongerDifferent: listed.filter((name) => !failures.has(name)),
    }).toEqual({ notListed: [], noLongerDifferent: [] });
  });

  it('have an upgrade step in the changelog for each listed difference', () => {
    const text = readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8');
    const unreleased = text.slice(0, text.indexOf(`\n## [${NEWEST_RELEASE.version}]`) + 1);
    expect(DIFFERENCES.filter(({ changelog }) => !unreleased.includes(changelog))).toEqual([]);
  });

  it('need each of the notes', () => {
    const { usedNotes } = examplesOf(rootOf(NEWEST_RELEASE));
    expect(NOTES.filter((note) => !usedNotes.has(note))).toEqual([]);
  });
});
