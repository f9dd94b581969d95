import { internals } from './internals';

/** The versions that docs/examples/adapters/package.json installs for the tests. The package accepts any version. */
export const TESTED_VERSIONS = {
  LangGraph: '@langchain/langgraph 1.8',
  'OpenAI Agents': '@openai/agents-core 0.20',
  'the AI SDK': 'ai 6.0 and ai 7.1',
} as const;

/** Warns once for each private or experimental member that an adapter needs, and that the framework's object lacks. */
export function checkMembers(framework: keyof typeof TESTED_VERSIONS, owner: object, names: readonly string[]): void {
  for (const name of names.filter((each) => !(each in owner)))
    internals.notifyOnce(
      undefined,
      `this version of ${framework} lacks \`${name}\`, so the adapter may not pause a run or recognise a resumed call. ` +
        `Set the option \`key\`, and install a tested version: ${TESTED_VERSIONS[framework]}`,
    );
}
