export { SANDBOX_LIMITS } from './limits';
export { quickJsSandbox } from './quickjs-sandbox';
