import type { CommandOffer, Field, Fields, Offer, Route } from './offer';

type Named<T> = Readonly<Record<string, T>>;

/** Reports each item that was removed, and the result of `compare` for each remaining item. */
function each<T>(
  what: string,
  old: Named<T>,
  now: Named<T>,
  compare: (old: T, now: T, name: string) => string[],
): string[] {
  return Object.entries(old).flatMap(([name, was]) => {
    const is = now[name];
    return is === undefined ? [`${what} ${name} is gone`] : compare(was, is, `${what} ${name}`);
  });
}

const missing = (what: string, old: readonly unknown[], now: readonly unknown[]): string[] =>
  old.filter((one) => !now.includes(one)).map((one) => `${what} ${String(one)} is gone`);

const typesOf = ({ type }: Field): string[] =>
  type.split(' | ').flatMap((word) => (word === 'number' ? ['number', 'integer'] : [word]));
/** Returns true if every JSON type that the field `some` allows is also allowed by the field `all`. */
const isWithin = (some: Field, all: Field): boolean =>
  all.type === 'any' || typesOf(some).every((type) => typesOf(all).includes(type));

const LEAST = ['minimum', 'minLength', 'minItems'] as const;
const MOST = ['maximum', 'maxLength', 'maxItems'] as const;

/** Reports each way in which a request field now rejects values that it used to accept. */
function stricter(was: Field, is: Field, name: string): string[] {
  const words = is.enum === undefined ? [] : missing(`${name}: the value`, was.enum ?? ['any other'], is.enum);
  const bounds = [
    ...LEAST.filter((bound) => (is[bound] ?? -Infinity) > (was[bound] ?? -Infinity)),
    ...MOST.filter((bound) => (is[bound] ?? Infinity) < (was[bound] ?? Infinity)),
  ];
  return [
    ...(isWithin(was, is) ? [] : [`${name} was ${was.type} and must be ${is.type}`]),
    ...words,
    ...bounds.map((bound) => `${name}: ${bound} is stricter`),
  ];
}

/** Reports request fields that have become required. Required fields inside a new optional object do not count. */
const demanded = (what: string, old: Fields, now: Fields): string[] =>
  Object.entries(now)
    .filter(([name, { required }]) => required === true && old[name]?.required !== true)
    .filter(([name]) => old[name] !== undefined || isRoot(name) || old[parentOf(name)] !== undefined)
    .map(([name]) => `${what} ${name} must be given`);
const isRoot = (name: string): boolean => !name.includes('.');
const parentOf = (name: string): string => name.slice(0, name.lastIndexOf('.')).replace(/\[\]$/, '');

/** Reports each way in which a response field may break a program that reads it. */
const lesser = (was: Field, is: Field, name: string): string[] => [
  ...(was.required === true && is.required !== true ? [`${name} may be missing`] : []),
  ...(isWithin(is, was) ? [] : [`${name} was ${was.type} and is ${is.type}`]),
];

const ofRoute = (was: Route, is: Route, name: string): string[] => [
  ...(['parameters', 'body'] as const).flatMap((part) => [
    ...each(`${name}:`, was[part], is[part], stricter),
    ...demanded(`${name}:`, was[part], is[part]),
  ]),
  ...each(`${name}: status`, was.answers, is.answers, (old, now, status) => each(`${status}:`, old, now, lesser)),
];

function ofCommand(was: CommandOffer, is: CommandOffer, name: string): string[] {
  const needed = ({ arguments: all }: CommandOffer): number => all.filter(({ required }) => required).length;
  const taken = ({ arguments: all }: CommandOffer): number => (all.at(-1)?.variadic ? Infinity : all.length);
  const added = Object.entries(is.options).filter(
    ([flag, { mandatory }]) => mandatory && !was.options[flag]?.mandatory,
  );
  return [
    ...(needed(is) > needed(was) ? [`${name} needs another argument`] : []),
    ...(taken(is) < taken(was) ? [`${name} takes fewer arguments`] : []),
    ...was.arguments.flatMap(({ choices = ['any other'] }, index) => {
      const left = is.arguments[index]?.choices;
      return left === undefined ? [] : missing(`${name}: the argument`, choices, left);
    }),
    ...each(`${name}: the option`, was.options, is.options, (old, now, option) => [
      ...(old.value === now.value || (old.value !== 'none' && now.value === 'optional')
        ? []
        : [`${option} had the value ${old.value} and has ${now.value}`]),
      ...(now.choices === undefined ? [] : missing(`${option}: the choice`, old.choices ?? ['any other'], now.choices)),
    ]),
    ...added.map(([flag]) => `${name}: the option ${flag} must be given`),
  ];
}

/**
 * Compares the public interface of an earlier release with that of another version. Returns the breaking changes:
 * everything that was removed or became stricter.
 */
export const breaksOf = (old: Offer, now: Offer): string[] => [
  ...each('the service', old.http, now.http, (was, is, name) => each(`${name}:`, was, is, ofRoute)),
  ...each('NATS:', old.nats, now.nats, (was, is, name) => missing(`${name}: the verb`, was, is)),
  ...each('concordat', old.commands, now.commands, ofCommand),
  ...missing('client: the export', old.client.exports, now.client.exports),
  ...missing('client: the method', old.client.methods, now.client.methods),
  ...each('metrics:', old.metrics, now.metrics, (was, is, name) =>
    each(`${name}:`, was, is, (labels, all, metric) => missing(`${metric}:`, labels, all)),
  ),
  ...missing('the profile', old.profiles, now.profiles),
  ...missing('the error code', old.errors, now.errors),
];
