import { fileURLToPath } from 'node:url';
import { unlessThrown } from '@concordat/protocol';
import { fieldsOf, itemsOf, type Message } from './json-rpc';

const localPaths = (root: unknown): string[] =>
  unlessThrown(() => [fileURLToPath(String(fieldsOf(root)['uri']))]) ?? [];

/** Returns the local directories that a host's message offers to the server, in a response or in a later round. */
export const rootsIn = ({ fields, params }: Message): string[] =>
  [fields['result'], ...Object.values(fieldsOf(params['inputResponses']))]
    .flatMap((result) => itemsOf(fieldsOf(result)['roots']))
    .flatMap(localPaths);
