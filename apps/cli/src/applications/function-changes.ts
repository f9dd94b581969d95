import { type AppDetails } from '@concordat/shared-state';

/** The names of the functions that a module exports. */
export type Functions = Pick<AppDetails, 'calls' | 'queries'>;

/** The functions that appear and disappear in a deployment, with names such as `calls.bid`. */
export interface FunctionChanges {
  readonly added: readonly string[];
  readonly removed: readonly string[];
}

export const functionNames = (functions: Functions | undefined): string[] =>
  (['calls', 'queries'] as const).flatMap((kind) => functions?.[kind].map((name) => `${kind}.${name}`) ?? []);

/** Compares two versions. `before` is undefined for a new application. */
export function functionChanges(before: Functions | undefined, after: Functions): FunctionChanges {
  const old = functionNames(before);
  const next = functionNames(after);
  return { added: next.filter((name) => !old.includes(name)), removed: old.filter((name) => !next.includes(name)) };
}

export const functionFields = ({ added, removed }: FunctionChanges): (readonly [name: string, value: string])[] => [
  ['functions added', added.join(', ') || 'none'],
  ['functions removed', removed.join(', ') || 'none'],
];
