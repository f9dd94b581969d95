import { withSetupErrors } from './ensure.mjs';
import { pack } from './packages/archives.mjs';

/** `npm run pack [command] [client] [python] [chart] [compose]`: those packages, or all, in dist/packages. */
await withSetupErrors(() => pack(process.argv.slice(2)));
