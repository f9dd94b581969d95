import { type AnswerOf, type InputOf } from '@concordat/api';
import { type PageAnswers } from './page-answers';

type Lock = AnswerOf<'explain_lock'>['lock'];

/** The number of items per result page. */
const LISTED = { keys: 20, locks: 8, leases: 10 } as const;
/** The maximum number of holders, and of waiters, that are shown per lock. */
const CLAIMS_MAX = 4;
const VALUE_CHARACTERS = 200;

/** Truncates a value without leaving half of a surrogate pair at the end. */
const beginningOf = (value: string): string => value.slice(0, VALUE_CHARACTERS).replace(/\p{Cs}$/u, '');

const firstOf = (claims: Lock['holders']): Lock['holders'] => claims.slice(0, CLAIMS_MAX);

/**
 * Returns the shared state for the live page. Every browser that shows the page polls this data, so keys are read in
 * the mode `any`, which adds no request to the log. Rejects with an ApiError.
 */
export async function pageState(
  members: Pick<PageAnswers, 'ofMembers'>,
  { prefix, keys_after: key, locks_after: lock, leases_after: lease = 0 }: InputOf<'get_page_state'>,
): Promise<AnswerOf<'get_page_state'>> {
  const below = (after: string | undefined) => (after === undefined ? { prefix } : { prefix, after });
  const [{ revision, usage, limits }, keys, locks, leases] = await Promise.all([
    members.ofMembers('get_state_usage', {}),
    members.ofMembers('list_keys', { ...below(key), limit: LISTED.keys, read: 'any' }),
    members.ofMembers('list_locks', { ...below(lock), limit: LISTED.locks }),
    members.ofMembers('list_leases', { after: lease, limit: LISTED.leases }),
  ]);
  const entries = keys.entries.map((entry) => ({
    ...entry,
    value: beginningOf(entry.value),
    bytes: Buffer.byteLength(entry.value),
  }));
  const shown = locks.locks.map((each) => ({
    ...each,
    holders: firstOf(each.holders),
    waiters: firstOf(each.waiters),
  }));
  return { revision, usage, limits, keys: { ...keys, entries }, locks: { ...locks, locks: shown }, leases };
}

/** Returns an application. The page polls, so the response has the large code only on request. Rejects with an ApiError. */
export async function pageApp(
  members: Pick<PageAnswers, 'ofMembers'>,
  { app: name, code: hasCode }: InputOf<'get_page_app'>,
): Promise<AnswerOf<'get_page_app'>> {
  const { revision, app } = await members.ofMembers('get_app', { app: name, read: 'any' });
  const { code, ...details } = app;
  return { revision, app: { ...details, code_bytes: Buffer.byteLength(code), ...(hasCode && { code }) } };
}
