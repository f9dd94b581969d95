import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { planOf } from '../tools/checks/plan.mjs';
import { findSpecs } from '../tools/checks/specs.mjs';
import { ROOT } from './ensure.mjs';
import { givenSetting } from './given.mjs';

/** Returns the steps of all test runs in this checkout. */
export const readTestPlan = () =>
  planOf(findSpecs(ROOT), {
    reporter: join(ROOT, 'tools/jest/reporter.cjs'),
    node: /^ARG NODE_IMAGE=node:([\d.]+)/m.exec(readFileSync(join(ROOT, 'Dockerfile'), 'utf8'))[1],
    hasVectors: Boolean(givenSetting('VECTORS_DIR')),
  });
