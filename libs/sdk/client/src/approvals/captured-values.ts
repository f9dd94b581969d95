import type { Session } from 'node:inspector';
import { runInThisContext } from 'node:vm';
import { unlessThrown } from '@concordat/protocol';
import { lastingPart, namesCredential, namesId, namesOwner, namesTenant } from './lasting-data';

// Two closures of one function have the same source text, and may act for different tenants. Only V8's inspector shows
// their variables. A session within the process opens no port.

type Values = Readonly<Record<string, unknown>>;

/** What a call runs. */
export interface Callee {
  readonly fn: CallableFunction;
  readonly receiver: unknown;
  /** Programs create a tool for each request, so its variables may describe only that request. */
  readonly isTool?: boolean;
}

interface Scope {
  readonly description: string;
  readonly object: Values;
}

interface Internals {
  readonly '[[Scopes]]'?: ArrayLike<Scope>;
  readonly '[[TargetFunction]]'?: CallableFunction;
  readonly '[[BoundThis]]'?: unknown;
  readonly '[[BoundArgs]]'?: readonly unknown[];
}

interface Remote {
  readonly objectId?: string;
  readonly value?: unknown;
}

const BOUND = 'bound argument';
const SLOT = 'concordat.inspected';
const SLOT_SOURCE = `globalThis[Symbol.for('${SLOT}')]`;
/** Comments and strings. A query such as `?tenant=` in them is no assignment. */
const NOT_CODE = /\/\/.*|\/\*[^]*?\*\/|(['"`])(?:\\[^]|(?!\1)[^\\])*\1/g;
/** The most pairs of functions that one comparison inspects. */
const PAIRS_MAX = 8;

/** A session on its own thread responds before `post` returns. */
function post<Reply>(session: Session, method: string, parameters: object): Reply {
  let reply: unknown;
  session.post(method, parameters, (_, result) => (reply = result));
  return reply as Reply;
}

/** Throws if the runtime has no inspector, or does not permit its use. */
function internalsOf(fn: object): Internals {
  const session = new (process.getBuiltinModule('node:inspector').Session)();
  const global = runInThisContext('globalThis') as object;
  const slot = { fn };
  session.connect();
  try {
    Reflect.set(global, Symbol.for(SLOT), slot);
    const { objectId } = post<{ result: Remote }>(session, 'Runtime.evaluate', {
      expression: `${SLOT_SOURCE}.fn`,
    }).result;
    const { internalProperties } = post<{ internalProperties: { name: string; value: Remote }[] }>(
      session,
      'Runtime.getProperties',
      { objectId, ownProperties: true },
    );
    const { result } = post<{ result: Remote }>(session, 'Runtime.evaluate', { expression: SLOT_SOURCE });
    for (const { name, value } of internalProperties)
      post(session, 'Runtime.callFunctionOn', {
        objectId: result.objectId,
        functionDeclaration: 'function (name, value) { this[name] = value; }',
        arguments: [{ value: name }, { objectId: value.objectId, value: value.value }],
      });
    return slot as Internals;
  } finally {
    Reflect.deleteProperty(global, Symbol.for(SLOT));
    session.disconnect();
  }
}

/** A variable that the function assigns is its own state, such as a counter. */
function isRead(source: string, name: string): boolean {
  const word = `(?<![\\w$]|[^.]\\.)${name.replaceAll('$', '\\$')}(?![\\w$])`;
  if (!new RegExp(word).test(source) || new RegExp(`${word}\\+\\+|\\+\\+${word}`).test(source)) return false;
  return !new RegExp(`${word}\\s*[-+]?=(?![=>])`).test(source.replace(NOT_CODE, '""'));
}

/** Node.js runs a CommonJS module as an anonymous function, so its variables are the outermost closure. */
function localScopes(scopes: readonly Scope[], skipsModule: boolean): Scope[] {
  const own = scopes.filter(({ description }) => !/^(Global|Script)/.test(description));
  const outermost = own.at(-1)?.description ?? '';
  return outermost.startsWith('Module') || (skipsModule && outermost === 'Closure') ? own.slice(0, -1) : own;
}

function valuesOf({ fn, receiver }: Callee, skipsModule: boolean): Values {
  const internals = internalsOf(fn);
  const { '[[TargetFunction]]': target, '[[BoundThis]]': bound, '[[BoundArgs]]': args = [] } = internals;
  const named = Array.from(args, (each, at) => [`${BOUND} ${at}`, each] as const);
  if (target !== undefined)
    return { ...valuesOf({ fn: target, receiver: bound }, skipsModule), ...Object.fromEntries(named) };
  const source = String(fn);
  const scopes = localScopes(Array.from(internals['[[Scopes]]'] ?? []), skipsModule);
  const variables = scopes.reverse().flatMap(({ object }) => Object.entries(object));
  // The inspector does not show the `this` of an arrow function, so it counts as another object each time.
  const self = receiver ?? (/\bthis\??\.[\w#$]/.test(source) ? {} : undefined);
  return Object.fromEntries([...variables, ['this', self] as const].filter(([name]) => isRead(source, name)));
}

/** Returns the variables of enclosing functions that a function reads, or undefined if the runtime hides them. */
function capturedValues(callee: Callee, skipsModule = false): Values | undefined {
  return unlessThrown(() => valuesOf(callee, skipsModule));
}

const isId = (value: unknown): boolean => ['string', 'number', 'bigint'].includes(typeof value);

/** Returns the paths of the texts and numbers that both values have, and in which they differ. */
function differences(first: unknown, second: unknown, path: readonly string[]): (readonly string[])[] {
  if (isId(first) && isId(second)) return Object.is(first, second) ? [] : [path];
  if (typeof first !== 'object' || typeof second !== 'object' || first === null || second === null) return [];
  return Object.entries(first).flatMap(([name, each]) => differences(each, (second as Values)[name], [...path, name]));
}

/** Yields the differences between two sets of variables, and between those of the closures that they hold. */
function* capturedDifferences(first: Values, second: Values): Generator<readonly string[]> {
  const pairs = [{ one: first, other: second, path: [] as string[] }];
  const held = (fn: CallableFunction): Values => capturedValues({ fn, receiver: undefined }) ?? {};
  for (const { one, other, path } of pairs) {
    const found = differences(lastingPart(one), lastingPart(other), path);
    // A function that sends requests is created again when its token is renewed.
    yield* found.filter((each) => path.length === 0 || !namesCredential(each));
    for (const [name, fn] of Object.entries(one)) {
      const otherFn = other[name];
      if (typeof fn === 'function' && typeof otherFn === 'function' && fn !== otherFn && pairs.length < PAIRS_MAX)
        pairs.push({ one: held(fn), other: held(otherFn), path: [...path, name] });
    }
  }
}

/**
 * Compares what two functions have captured. `conflict` names data in which they differ, and with `hasResource` only a
 * tenant. `isSame` is false also if they hold other objects or functions, which may or may not act alike.
 */
export function compareCallees(
  first: Callee,
  second: Callee,
  hasResource: boolean,
): { isSame: boolean; conflict?: string | undefined } {
  const one = capturedValues(first);
  const other = capturedValues(second);
  if (one === undefined || other === undefined) return { isSame: false };
  const isSame = Object.keys({ ...one, ...other }).every((name) => Object.is(one[name], other[name]));
  if (isSame) return { isSame };
  // A counter, a time, and the other fields of a captured job or request may differ in a retry.
  const isIdVariable = ([name = '', ...fields]: readonly string[]): boolean =>
    fields.length === 0 && (typeof one[name] === 'string' || namesId(name) || name.startsWith(BOUND));
  const isConflict = (path: readonly string[]): boolean =>
    hasResource ? namesTenant(path) : namesOwner(path) || (isIdVariable(path) && !second.isTool);
  return { isSame, conflict: [...capturedDifferences(one, other)].find(isConflict)?.join('.') };
}

/** Returns the name of a captured text or number that `covered` does not contain. */
export function uncoveredName(callee: Callee, covered: string): string | undefined {
  const values = Object.entries(capturedValues(callee, true) ?? { 'its variables': '\0' });
  return values.find(([, value]) => isId(value) && !covered.includes(String(value)))?.[0];
}
