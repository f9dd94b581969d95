import { utf8Length } from '@concordat/protocol';
import { BOUNDS, TICKET_BOUNDS } from '@concordat/shared-state';

/** The names that lead to a value in an action's arguments. */
export type Path = readonly string[];

/** The ways in which the arguments of equal actions may differ, besides additional fields. */
export interface CallTolerance {
  /** The values that describe a call's surroundings, or that a schema generates. */
  readonly ignored?: readonly Path[];
  /** If true, the arguments are a function's parameters, of which an equal action may have more. */
  readonly byPosition?: boolean;
}

export const pointerOf = (path: Path): string =>
  path.map((name) => `/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');

const isAccepted = (pointer: string): boolean => utf8Length(pointer) <= BOUNDS.keyBytes && !/\p{Cc}/u.test(pointer);

/** Returns pointers within the members' limits. Beyond those, it names the objects or lists that contain the values. */
export function acceptedPointers(paths: readonly Path[], depth: number = TICKET_BOUNDS.argumentDepth): string[] {
  const pointers = [...new Set(paths.map((path) => pointerOf(path.slice(0, depth))))];
  const accepted = pointers.filter(isAccepted).slice(0, TICKET_BOUNDS.ignored);
  return accepted.length === pointers.length || depth === 1 ? accepted : acceptedPointers(paths, depth - 1);
}
