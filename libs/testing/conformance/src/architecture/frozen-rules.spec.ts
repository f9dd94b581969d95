import { createHash } from 'node:crypto';
import { textOf } from './repository-files';

const ADAPTERS = 'libs/sdk/client/src/frameworks';
const PYTHON_ADAPTER = 'clients/python/concordat_client/langgraph';

/** Returns the code between a file's two markers, without its comments and layout. */
function frozenCode(path: string): string {
  const [, code = ''] = /Frozen \(specification 20\.1\).*\n([^]*)End of the frozen rules/.exec(textOf(path)) ?? [];
  return code.replace(/^\s*(\/\/|\/?\*[*/ ]|#).*/gm, '').replace(/\s+/g, ' ');
}

// No list of examples can show that a pattern has gained a word, so these digests cover the code itself. Never update one
// for a change of behaviour: a replay of a released program could then miss its ticket, and run again.
describe('the frozen rules (specification 20.1)', () => {
  it.each([
    [`${ADAPTERS}/conversation.ts`, '2c496c5c4ecd8ce6'],
    [`${ADAPTERS}/lasting-data.ts`, '4a3b95aa03c257f2'],
    [`${ADAPTERS}/generated-values.ts`, '95a6c7158f3034d4'],
    [`${PYTHON_ADAPTER}/conversation.py`, '43efcc183629a661'],
    [`${PYTHON_ADAPTER}/lasting_data.py`, '2b219d15a8e64488'],
    [`${PYTHON_ADAPTER}/generated_values.py`, 'c1ecb9b0a16535ab'],
    ['libs/sdk/agent-tools/src/tool-errors.ts', '74afcf500c5edbf7'],
    ['libs/sdk/agent-tools/src/hook/call-outcome.ts', 'a477ce89eb738554'],
    ['apps/cli/src/mcp-proxy/server-description.ts', '8c2d177a1b79b295'],
  ])('are unchanged in %s', (path, digest) => {
    expect(createHash('sha256').update(frozenCode(path)).digest('hex').slice(0, 16)).toBe(digest);
  });
});
