import { createHash, scrypt } from 'node:crypto';
import { promisify } from 'node:util';
import { fieldsOf, isObject } from './internals';
import { idsIn, lastingPart, read, TENANT, USER } from './lasting-data';

// Tells the conversations of one program apart, because model providers reuse the ids of tool calls.

// Frozen (specification 20.1): these rules decide the keys of released tickets. After any change, a replay could miss
// its ticket and run again. Users set `key` or `conversation` instead.

const UUID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/i;
const LOGINS = ['session', 'auth'];

/** Returns a digest of JSON data. The order of fields does not count, because databases change it. */
export function digestOf(value: unknown): string {
  const sorted = (_: string, each: unknown): unknown => {
    if (typeof each === 'bigint') return String(each);
    if (!isObject(each) || Array.isArray(each)) return each;
    return Object.fromEntries(Object.entries(each).sort(([a], [b]) => (a < b ? -1 : 1)));
  };
  return createHash('sha256')
    .update(JSON.stringify([value], sorted))
    .digest('hex');
}

/** Returns true if a call id is plainly random, unlike a tool's name with a counter or a time. */
export function isRandomId(id = ''): boolean {
  if (/[:_-]\d{1,4}$/.test(id) && !UUID.test(id)) return false;
  const isRandom = (word: string): boolean => {
    const digitRuns = word.match(/\d+(?=[a-z])/gi)?.length ?? 0;
    const capitals = word.match(/[A-Z]/g)?.length ?? 0;
    return digitRuns >= 3 || (capitals >= word.length / 4 && /[a-z]/.test(word) && !/([A-Z][a-z]{3,}.*){3}/.test(word));
  };
  return new Set(UUID.exec(id)?.[0]).size > 8 || (id.match(/[a-z\d]{16,}/gi) ?? []).some(isRandom);
}

/** What a framework reveals about the place of a call. */
export interface Surroundings {
  /** The application's own data, which the framework passes to the tool. */
  readonly context?: unknown;
  /** A value that only this turn of this conversation has, and that the framework restores in a replay. */
  readonly turn?: string | undefined;
  /** Returns the messages before the call, as JSON data. */
  readonly history?: () => readonly unknown[];
}

/** Returns a digest of what, besides its id and input, identifies a call. Returns undefined if there is nothing. */
export function conversationOf(id: string | undefined, { context, turn, history }: Surroundings): string | undefined {
  if (isRandomId(id)) {
    // A cache of model responses gives several users the same random id.
    const places = [context, ...LOGINS.map((name) => read(fieldsOf(context), name))];
    const owner = places.map((each) => [...idsIn(each, USER), ...idsIn(each, TENANT)]);
    return owner.flat().length === 0 ? undefined : digestOf(owner.map((ids) => Object.fromEntries(ids)));
  }
  if (turn !== undefined) return digestOf(turn);
  const data = lastingPart(context) ?? null;
  const messages = history?.() ?? [];
  return data === null && messages.length === 0 ? undefined : digestOf([data, messages]);
}

/**
 * Returns the digest of a conversation that every reader of the swarm sees. A random call id is a secret salt. With any
 * other id, scrypt makes guesses of the messages costly.
 */
export async function publicDigest(conversation: string, key: string, id: string | undefined): Promise<string> {
  if (isRandomId(id)) return digestOf([conversation, key, id]);
  return (await promisify<string, string, number, Buffer>(scrypt)(conversation, key, 32)).toString('hex');
}

// End of the frozen rules.

/** Applies the option `conversation` to a framework's context. Returns undefined if the option is not set. */
export type NamedConversation = (context: unknown) => string | undefined;

/** Returns the option `conversation` as a function that replaces `conversationOf`. */
export function namedConversation(option: string | ((context: never) => string) | undefined): NamedConversation {
  function checked(name: unknown): string {
    // A missing id must not join the conversations of all users.
    if (typeof name === 'string' && name !== '') return digestOf({ name });
    const found = name === '' ? 'an empty string' : typeof name;
    throw new TypeError(`conversation: must be or return a string that is not empty, but is ${found}`);
  }
  if (typeof option === 'function') return (context) => checked(option(context as never));
  const fixed = option === undefined ? undefined : checked(option);
  return () => fixed;
}
