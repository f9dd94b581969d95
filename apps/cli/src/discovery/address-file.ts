import { readFileSync, realpathSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { replaceFile } from '../whole-file';

const FORMAT = 'concordat.addresses.v1';
const localUrl = z.string().regex(/^http:\/\/127\.0\.0\.1:\d{1,5}$/);

const addressFile = z.object({
  format: z.literal(FORMAT),
  /** Real path of the folder that it was written in. */
  folder: z.string(),
  swarm: z.string(),
  swarm_id: z.string(),
  /** Of `up`, for people: nothing is signalled by it. */
  pid: z.number(),
  /** False while it starts: not everything is named yet. */
  ready: z.boolean(),
  /** Without user and password. */
  nats_url: z.string().nullable(),
  nodes: z.array(z.object({ node_id: z.string(), url: localUrl })),
  guards: z.array(z.object({ name: z.string(), url: localUrl })),
});

/** Where everything of a local swarm listens, as long as its `up` runs. */
export type Addresses = Omit<z.output<typeof addressFile>, 'format' | 'folder'>;

const pathIn = (folder: string): string => join(folder, 'addresses.json');

/** Throws the file system's error. */
export function writeAddresses(folder: string, addresses: Addresses): void {
  const value = { format: FORMAT, folder: realpathSync(folder), ...addresses };
  replaceFile(pathIn(folder), `${JSON.stringify(value, undefined, 2)}\n`);
}

/** Undefined where the file is absent or damaged. It can be stale: the control socket says whether the swarm runs. */
export function readAddresses(folder: string): z.output<typeof addressFile> | undefined {
  try {
    return addressFile.parse(JSON.parse(readFileSync(pathIn(folder), 'utf8')));
  } catch {
    return undefined;
  }
}

/** For whoever holds the folder's control socket, or found nobody on it. */
export const removeAddresses = (folder: string): void => rmSync(pathIn(folder), { force: true });
