import { ensureBuilt, ensureNode, withSetupErrors } from './ensure.mjs';

/** npm runs this in its temporary clone when it installs from a git URL, after it has installed the devDependencies there. */
await withSetupErrors(() => {
  ensureNode();
  ensureBuilt();
});
