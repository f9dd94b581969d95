import { jestSteps, reportingStep, scriptStep } from './commands.mjs';
import { tierOf } from './specs.mjs';

/** @import { Step, Tier } from './types' */

/**
 * @typedef {object} Setting
 * @property {string} reporter the absolute path of the Jest reporter
 */

/**
 * Returns the steps of `npm test` and of `.ci/run`.
 *
 * @param {readonly string[]} specs all spec files
 * @param {Setting & { hasVectors: boolean }} setting
 * @returns {{ quick: Step[], gate: Step[] }}
 */
export function gatePlanOf(specs, { reporter, hasVectors }) {
  /** @param {Tier} tier */
  const stepsOf = (tier) =>
    jestSteps(
      specs.filter((spec) => tierOf(spec) === tier),
      reporter,
    );
  return {
    quick: stepsOf('quick'),
    gate: [
      reportingStep('npm start and npm test', 'tools/checks/beside-swarm.mjs', 'npm', 'test', '--silent'),
      // It uses the CPU while later tests wait.
      { ...scriptStep('lint and types', 'scripts/static-checks.mjs'), background: true },
      ...(hasVectors ? [scriptStep('known answers', 'libs/testing/conformance/run.mjs', 'vectors')] : []),
      ...stepsOf('gate'),
    ],
  };
}
