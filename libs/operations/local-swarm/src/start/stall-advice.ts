/** What the user can do after a start has stalled. A stall is no evidence of damage. */
export const STALL_ADVICE =
  'Check that the machine has free memory, that its disk responds and that no program suspends these processes, and then repeat the command.';

/** Tells the user that a failed start is no reason to give up the swarm's directory. */
export const dataIsUnchanged = (folder: string): string =>
  `The keys and decisions in ${folder} are unchanged: keep this directory.`;
