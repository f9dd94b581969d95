/**
 * The variables of the user's shell, which tools/jest/surroundings.cjs hides from the tests. Pass them only to programs
 * that download tools, because those need the user's proxies, certificates and registries.
 */
export const USER_ENVIRONMENT: NodeJS.ProcessEnv =
  (globalThis as { userEnvironment?: NodeJS.ProcessEnv }).userEnvironment ?? process.env;
