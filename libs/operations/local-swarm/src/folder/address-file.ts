import { readFileSync, realpathSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { unlessThrown } from '@concordat/protocol';
import { replaceFile } from '@concordat/tooling';

const FORMAT = 'concordat.addresses.v1';
const LOCAL_URL = /^http:\/\/127\.0\.0\.1:\d{1,5}$/;

/** The addresses of a local swarm's services. They are valid while the swarm's `up` process runs. */
export interface Addresses {
  readonly swarm: string;
  readonly swarm_id: string;
  /** The process id of `up`. It is only informational, and is never used to send a signal. */
  readonly pid: number;
  /** False during startup, when some addresses may still be missing. */
  readonly ready: boolean;
  /** The broker's URL, without user name and password. */
  readonly nats_url: string | null;
  readonly nodes: readonly { readonly node_id: string; readonly url: string }[];
  readonly guards: readonly { readonly name: string; readonly url: string }[];
}

interface AddressFile extends Addresses {
  readonly format: typeof FORMAT;
  /** The real path of the directory in which the file was written. */
  readonly folder: string;
}

const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> => Object(value) as Record<string, unknown>;
const isText = (value: unknown): value is string => typeof value === 'string';

/** Returns true for a list of services on this machine, each with its name in the field `nameField`. */
const isServiceList = (list: unknown, nameField: string): boolean =>
  Array.isArray(list) &&
  list.map(fieldsOf).every(({ [nameField]: name, url }) => isText(name) && isText(url) && LOCAL_URL.test(url));

/** Checks the file's fields without a schema library, because almost every command reads the file when it starts. */
function isAddressFile(value: unknown): value is AddressFile {
  const { format, folder, swarm, swarm_id: id, pid, ready, nats_url: natsUrl, nodes, guards } = fieldsOf(value);
  return (
    format === FORMAT &&
    [folder, swarm, id].every(isText) &&
    typeof pid === 'number' &&
    typeof ready === 'boolean' &&
    (natsUrl === null || isText(natsUrl)) &&
    isServiceList(nodes, 'node_id') &&
    isServiceList(guards, 'name')
  );
}

const pathIn = (folder: string): string => join(folder, 'addresses.json');

/** Writes the address file atomically. Throws the file system's error on failure. */
export function writeAddresses(folder: string, addresses: Addresses): void {
  const value = { format: FORMAT, folder: realpathSync(folder), ...addresses };
  replaceFile(pathIn(folder), `${JSON.stringify(value, undefined, 2)}\n`);
}

/**
 * Reads the address file, or returns undefined if it is missing or damaged. The file may be stale: only the control
 * socket shows whether the swarm is running.
 */
export function readAddresses(folder: string): AddressFile | undefined {
  return unlessThrown(() => {
    const value: unknown = JSON.parse(readFileSync(pathIn(folder), 'utf8'));
    return isAddressFile(value) ? value : undefined;
  });
}

/**
 * Deletes the address file. To avoid deleting the file of a running swarm, the caller must either listen on the
 * directory's control socket or have checked that no process does.
 */
export const removeAddresses = (folder: string): void => rmSync(pathIn(folder), { force: true });
