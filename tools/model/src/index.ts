export { CHECKS, LARGE_CHECKS } from './checks';
export { RULES } from './rules';
export { runChecks } from './run-checks';
