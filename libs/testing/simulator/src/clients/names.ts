/** The kind and the policy of this workload's tickets. The ticket workload ignores them. */
export const JOB = 'job';
/** The policies and budgets that operators change. Only the first has tickets. */
export const POLICIES = [JOB, 'job-a', 'job-b'] as const;
/** The prefix of the keys and locks that this workload's clients share. */
export const SHARED = 'c/';
/** The namespaces that operators set. The second lies inside the first. */
export const NAMESPACES = ['c/team/', 'c/team/inner/'] as const;

/** Returns true for the keys of this workload, which the other workloads ignore. */
export const isClientKey = (key: string): boolean => key.startsWith(SHARED) || /^~[\w-]{43}\//.test(key);
