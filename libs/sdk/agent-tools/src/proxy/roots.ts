import { fileURLToPath } from 'node:url';
import { fieldsOf, itemsOf, type Message } from './json-rpc';

function localPaths(root: unknown): string[] {
  try {
    return [fileURLToPath(String(fieldsOf(root)['uri']))];
  } catch {
    return [];
  }
}

/** Returns the local directories that a host's message offers to the server, in a response or in a later round. */
export const rootsIn = ({ fields, params }: Message): string[] =>
  [fields['result'], ...Object.values(fieldsOf(params['inputResponses']))]
    .flatMap((result) => itemsOf(fieldsOf(result)['roots']))
    .flatMap(localPaths);
