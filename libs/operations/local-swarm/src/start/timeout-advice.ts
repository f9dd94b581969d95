/** What the user can do after a start has timed out. A timeout is no evidence of damage. */
export const TIMEOUT_ADVICE =
  'Check that the machine has free memory, that its disk responds and that no program suspends these processes, and then repeat the command. For a large state or a slow machine, raise CONCORDAT_START_TIMEOUT_MS.';

/** Tells the user that a failed start is no reason to give up the swarm's directory. */
export const dataIsUnchanged = (folder: string): string =>
  `The keys and decisions in ${folder} are unchanged: keep this directory.`;
