import type { Check } from '../../types';

/** Returns the check of a suite. Its step runs `code`, with the selected specs as arguments. */
export const suiteCheck = (spec: string, group = 'processes', code = '0'): Check => ({
  name: spec,
  group,
  step: { name: 'step', command: ['node', '-e', code], reports: true },
  spec,
  runs: spec.startsWith('e2e/') ? 'product' : 'sources',
});
