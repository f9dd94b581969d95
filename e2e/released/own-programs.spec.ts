import assert from 'node:assert';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../src/testing/swarm';
import { type Release, RELEASES, rootOf } from './builds';
import type { Check } from './own-programs/checks';
import { compareCalls } from './own-programs/compared-calls';
import { CORRECTIONS } from './own-programs/corrections';
import { DIFFERENCES, type Part } from './own-programs/differences';
import { NOTES } from './own-programs/example-notes';
import { ExampleRunner } from './own-programs/example-runner';
import { examplesOf } from './own-programs/examples';
import { runPythonTests, runScenarios, runSpecs } from './own-programs/released-tests';

const TESTED = RELEASES.slice(-2);

/** Returns the checkout whose clients are tested. `CLIENT_OF_RELEASE=0.5.0` shows what that release broke. */
function clientRoot(): string {
  const version = process.env['CLIENT_OF_RELEASE'];
  if (version === undefined) return ROOT;
  const release = RELEASES.find((each) => each.version === version);
  assert(release, `CLIENT_OF_RELEASE: releases/releases.json has no version ${version}`);
  return rootOf(release);
}

const report = (line: string): unknown => process.stdout.write(`${line}\n`);

let exampleRunner: Promise<ExampleRunner> | undefined;

async function runExamples(release: Release, client: string): Promise<Check[]> {
  const { programs, fragments } = examplesOf(rootOf(release));
  const runner = await (exampleRunner ??= ExampleRunner.create(client));
  const checks: Check[] = [];
  for (const program of programs) checks.push(await runner.check(program));
  report([`${fragments.length} blocks are fragments, and do not run:`, ...fragments].join('\n  '));
  return checks;
}

const PARTS: readonly (readonly [Part, (release: Release, client: string) => Promise<Check[]>])[] = [
  ['specs', runSpecs],
  ['Python tests', runPythonTests],
  ['scenarios', runScenarios],
  ['examples', runExamples],
  ['compared calls', compareCalls],
];

describe.each(TESTED)('the programs of release $version', (release) => {
  it.each(PARTS)('its %s differ with the current clients exactly as listed', async (part, run) => {
    const checks = await run(release, clientRoot());
    const failed = checks.filter(({ failure }) => failure !== undefined);
    const listed = DIFFERENCES.flatMap((difference) => difference.checks[release.version]?.[part] ?? []);
    report(`${release.version}: ${checks.length} ${part} ran, and ${failed.length} differ`);
    expect(checks.length).toBeGreaterThan(failed.length);
    expect({
      notListed: failed.filter(({ name }) => !listed.includes(name)),
      noLongerDifferent: listed.filter((name) => !failed.some((check) => check.name === name)),
    }).toEqual({ notListed: [], noLongerDifferent: [] });
  });
});

it.each(DIFFERENCES)('one changelog line after a tested release says "$changelog"', ({ changelog, checks }) => {
  const text = readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8');
  expect(Object.keys(checks)).not.toEqual([]);
  for (const version of Object.keys(checks)) {
    expect(TESTED.map((release) => release.version)).toContain(version);
    const laterLines = text.slice(0, text.indexOf(`\n## [${version}]`) + 1).split('\n');
    expect(laterLines.filter((line) => line.includes(changelog))).toHaveLength(1);
  }
});

it('each correction and note applies to a tested release', () => {
  expect(CORRECTIONS.filter(({ version }) => !TESTED.some((release) => release.version === version))).toEqual([]);
  const used = TESTED.flatMap((release) => [...examplesOf(rootOf(release)).usedNotes]);
  expect(NOTES.filter((note) => !used.includes(note))).toEqual([]);
});
