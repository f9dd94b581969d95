export { SANDBOX_2_LIMITS, SANDBOX_LIMITS } from './limits';
export { quickJsSandbox } from './quickjs-sandbox';
