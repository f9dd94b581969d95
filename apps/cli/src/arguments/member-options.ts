import { integer, subjectToken } from './options';

/** The member that a membership change is about. */
export const NODE_ID_OPTION = ['--node-id <id>', 'id of the member', subjectToken] as const;

/** The fault tolerance after a membership change. */
export const F_OPTION = ['--f <n>', 'number of faulty members to tolerate after this change', integer(0, 341)] as const;
