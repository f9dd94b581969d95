import { textOf } from './repository-files';

const versionsIn = (path: string, pattern: RegExp): string[] =>
  [...textOf(path).matchAll(pattern)].map(([, name, version]) => `${name} ${version}`);

describe("the versions in the adapters' warning about a missing member", () => {
  it.each([
    {
      source: 'libs/sdk/client/src/frameworks/framework-members.ts',
      pins: 'docs/examples/adapters/package.json',
      pattern: /"(@langchain\/langgraph|@openai\/agents-core|ai)7?": "(?:npm:ai@)?(\d+\.\d+)/g,
    },
    {
      source: 'clients/python/concordat_client/langgraph/framework_members.py',
      pins: 'scripts/ensure.mjs',
      pattern: /'(langgraph|langchain-core)=(\d+\.\d+)/g,
    },
  ])('are those that $pins installs for the tests', ({ source, pins, pattern }) => {
    const installed = versionsIn(pins, pattern);
    expect(installed.length).toBeGreaterThan(1);
    for (const version of installed) expect(textOf(source)).toContain(version);
  });
});
