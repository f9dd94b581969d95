import { canonicalJson, purposeDigest, utf8Bytes, type Hash } from '@concordat/protocol';
import { TICKET_BOUNDS } from './bounds';

/** The action that a ticket approves, in the form from which its digest is computed. */
export interface ActionFields {
  readonly kind: string;
  readonly resource: string;
  /** The arguments as canonical JSON. */
  readonly arguments: string;
  /**
   * A random value that prevents others from guessing the arguments from the digest. It is used when the arguments are
   * kept out of the log, and is empty otherwise.
   */
  readonly salt: string;
}

/** Returns the hex digest of an action (Spec §15.2). */
export const argumentsDigest = (hash: Hash, { kind, resource, arguments: text, salt }: ActionFields): string =>
  purposeDigest(hash, 'ticket-arguments', utf8Bytes(canonicalJson([kind, resource, salt, text])));

/** Returns the hex digest of a result's JSON text. */
export const resultDigest = (hash: Hash, text: string): string => purposeDigest(hash, 'ticket-result', utf8Bytes(text));

/**
 * Returns false for a plain object, and for an instance of a class that declares only fields, such as a DTO. The fields
 * of any other object, such as a Date or a Map, may not be its whole content, so two actions could get one digest.
 */
function hasInheritedMembers(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return false;
  return Reflect.ownKeys(prototype).some((name) => name !== 'constructor') || hasInheritedMembers(prototype);
}

/** Returns the field of a class's instance that its name marks as private. In a plain object, such as `{ _id }`, it is data. */
function privateFieldOf(value: object): string | undefined {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return undefined;
  return Object.entries(value).find(([field, each]) => field.startsWith('_') && each !== undefined)?.[0];
}

/** Validates a value while writing it. A validated copy would need kilobytes for each object with a numeric field name. */
function written(value: unknown, path: string, depth: number): string {
  const refuse = (problem: string): never => {
    throw new RangeError(`${path}: ${problem}`);
  };
  if (value === null || typeof value === 'boolean') return String(value);
  if (typeof value === 'string')
    return value.isWellFormed() ? JSON.stringify(value) : refuse('has half of a surrogate pair');
  if (typeof value === 'number')
    return Math.abs(value) <= Number.MAX_SAFE_INTEGER
      ? String(value)
      : refuse('is not a number that JSON can represent exactly: pass it as a string');
  if (typeof value !== 'object') return refuse(`must be JSON, not ${typeof value}`);
  if (depth >= TICKET_BOUNDS.argumentDepth)
    return refuse(`is nested more than ${TICKET_BOUNDS.argumentDepth} levels deep`);
  if (Array.isArray(value))
    return `[${Array.from(value, (item, at) => written(item, `${path}[${at}]`, depth + 1)).join()}]`;
  if (hasInheritedMembers(value))
    return refuse(
      'must be a plain object, or an instance of a class without methods and getters: pass its fields, or a string',
    );
  const hidden = privateFieldOf(value);
  if (hidden !== undefined)
    return refuse(
      `has the private field ${hidden}, and every reader of the swarm can see arguments: pass a plain object with only the public fields`,
    );
  const members = Object.entries(value)
    .filter(([, each]) => each !== undefined)
    .map(([field, each]) => {
      const below = `${path}.${/^\w{1,40}$/.test(field) ? field : 'a field'}`;
      return { field, text: `${written(field, path, depth)}:${written(each, below, depth + 1)}` };
    })
    .sort((a, b) => (a.field < b.field ? -1 : 1));
  return `{${members.map(({ text }) => text).join()}}`;
}

/**
 * Returns the canonical JSON (RFC 8785) of ticket arguments, omitting undefined fields. Throws a RangeError that names
 * the path of any value that JSON cannot represent exactly.
 */
export const canonicalArguments = (value: unknown): string => written(value, 'arguments', 0);
