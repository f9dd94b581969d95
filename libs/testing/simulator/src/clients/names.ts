/** The kind and the policy of most of this workload's tickets. */
export const JOB = 'job';
/** The kinds whose policies a focus sets. The second needs votes. */
export const PLAIN_JOB = 'job-a';
export const APPROVED_JOB = 'job-b';
/** The policies and budgets that operators change. */
export const POLICIES = [JOB, PLAIN_JOB, APPROVED_JOB] as const;
/** The prefix of the keys and locks that this workload's clients share. */
export const SHARED = 'c/';
/** The namespaces that operators set. The second lies inside the first. */
export const NAMESPACES = ['c/team/', 'c/team/inner/'] as const;

/** Returns true for the kinds of this workload's tickets, which the ticket workload ignores. */
export const isClientKind = (kind: string): boolean => POLICIES.some((each) => each === kind);

/** Returns true for the keys of this workload, which the other workloads ignore. */
export const isClientKey = (key: string): boolean => key.startsWith(SHARED) || /^~[\w-]{43}\//.test(key);
