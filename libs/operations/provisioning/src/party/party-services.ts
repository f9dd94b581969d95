import { existsSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { type ServiceName, type ServiceSpec } from '@concordat/local-swarm';
import { readText, usageError } from '@concordat/tooling';
import { type PartyFolder } from './party-folder';

/** A reload would not do for the NATS server: it would keep the open routes of a party that is no longer trusted. */
const BROKER_FILES = ['nats-server.conf', 'parties-ca.pem', 'tls.pem'];
/** A member or guard loads a renewed TLS certificate by itself. */
const NODE_FILES = ['settings.env', 'nats.nk', '../tokens.json', '../ca.pem'];

const settingsIn = (file: string): NodeJS.ProcessEnv => ({ ...parseEnv(readText(file, 'settings file')) });

function specOf(folder: PartyFolder, name: ServiceName): ServiceSpec {
  const local = folder.path(name, 'local.env');
  return {
    name,
    directory: folder.path(name),
    watched: (name === 'broker' ? BROKER_FILES : NODE_FILES).map((file) => folder.path(name, file)),
    settings: () => ({
      ...(name === 'broker' ? {} : settingsIn(folder.path(name, 'settings.env'))),
      ...(existsSync(local) ? settingsIn(local) : {}),
    }),
  };
}

/** Returns how to run the named services of a party, or all of them. Throws a CliError if the party lacks one. */
export function partyServices(folder: PartyFolder, names: readonly ServiceName[]): ServiceSpec[] {
  folder.genesis();
  const all: readonly ServiceName[] = ['broker', ...folder.services];
  const missing = names.find((name) => !all.includes(name));
  if (missing !== undefined) throw usageError(`${folder.name} has no ${missing}: choose from ${all.join(', ')}.`);
  return all.filter((name) => names.length === 0 || names.includes(name)).map((name) => specOf(folder, name));
}
