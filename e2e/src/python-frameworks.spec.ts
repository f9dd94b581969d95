import { ensuredLangGraphPython } from './testing/ensured';
import { ProtectedFunctions } from './testing/protected-functions';
import { sharedSwarm } from './testing/shared-swarm';

describe('approvals in Python', () => {
  let python: string;
  let project: ProtectedFunctions;
  beforeAll(async () => {
    python = ensuredLangGraphPython();
    project = new ProtectedFunctions(await sharedSwarm());
  });

  it.each([
    ['accept pydantic models as arguments and as stored results', 'models'],
    ['bind a LangGraph tool call to its conversation, its tool and its generated values', 'tools'],
    ['store no headers of an HTTP library, and the selected part of a result', 'results'],
  ])('%s', async (_, module) => {
    expect(await project.passedTests(module, python)).toBeGreaterThan(0);
  });
});
