import { bundled } from '../../../scripts/bundled.mjs';
import { ensurePython, ROOT } from '../../../scripts/ensure.mjs';
import { exclusively } from '../../../scripts/setup-lock.mjs';

// `node libs/testing/conformance/run.mjs vectors|fuzz` runs the checks that are too slow for `npm test` or that need files from
// outside the repository.
process.chdir(ROOT);
if (process.argv[2] === 'vectors') process.env.CLIENT_PYTHON = exclusively(ensurePython);
const { main } = await bundled('libs/testing/conformance', `src/${process.argv[2]}/main.ts`);
process.exitCode = await main();
