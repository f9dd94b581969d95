import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { digestOf } from './conversation';
import { fieldsOf, internals } from './internals';

/** Identifies a tool whose kind is only its name. */
export interface ToolIdentity {
  readonly label: string;
  readonly digest: string;
}

/** Each file is read once, because a program may protect its tools anew for each request. */
const fileDigests = new Map<string, string>();

function sourceOf(path: string): string {
  try {
    return readFileSync(path.startsWith('file:') ? new URL(path) : path, 'utf8').replace(/\s+/g, ' ');
  } catch {
    // Code from `node --eval` or a REPL has no file.
    return '';
  }
}

/** The frameworks hide a tool's function in a closure, so the text of the file that calls `entry` counts in its place. */
export function toolIdentity(tool: object, entry: (...args: never[]) => unknown, purpose: unknown): ToolIdentity {
  const path = internals.callingPath(entry).replace(/\?.*/, '');
  const source = fileDigests.get(path) ?? digestOf(sourceOf(path));
  fileDigests.set(path, source);
  const { name, description, func, _call: call, invoke } = fieldsOf(tool);
  const file = basename(path);
  return {
    label: `tool ${String(name)}${file && ` in ${file}`}`,
    digest: digestOf([
      file,
      source,
      description,
      String(func ?? call ?? invoke),
      typeof purpose === 'string' && purpose,
    ]),
  };
}
