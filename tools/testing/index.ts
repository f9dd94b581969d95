// TypeScript ignores until.d.mts if a path alias points directly at until.mjs.
export { until } from './until.mjs';
