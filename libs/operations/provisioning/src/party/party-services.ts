import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { CLIENT_CHANGES, isListening, type ServiceName, type ServiceSpec } from '@concordat/local-swarm';
import { swarmId } from '@concordat/protocol';
import { readText, usageError } from '@concordat/tooling';
import { checkNeverVoted, VOTING_STATE } from './earlier-votes';
import { USERS_SECTION } from './party-broker';
import { LOOPBACK, type PartyFolder } from './party-folder';
import { authorityKeyOf } from './public-file';
import { readSettingsFile } from './settings-file';

const BROKER_FILES = ['nats-server.conf', 'parties-ca.pem', 'tls.pem'];
/** A reload fails without harm while the key does not match the certificate, but a restart would end the server. */
const RELOADED_BROKER_FILES = [...BROKER_FILES, 'tls-key.pem'];
/** A member or guard loads its tokens, its TLS certificate and the party's authority by itself. */
const NODE_FILES = ['settings.env', 'nats.nk'];

function authorityKeysIn(text: string): string {
  try {
    return text
      .split(/(?=-----BEGIN CERTIFICATE-----)/)
      .map((ca) => authorityKeyOf({ ca }))
      .join();
  } catch {
    // A damaged file counts as a change of trust.
    return text;
  }
}

/**
 * The NATS server reloads its users and renewed certificates. A change of the trusted keys needs a restart, because a
 * reload would keep the open routes of a party that is no longer trusted.
 */
function fixedPart(text: string, file: string): string {
  if (basename(file) === 'parties-ca.pem') return authorityKeysIn(text);
  return basename(file) === 'nats-server.conf' ? (text.split(USERS_SECTION)[0] ?? '') : '';
}

/** Returns the settings that the administrator has added for a service. */
export function localSettings(folder: PartyFolder, name: ServiceName): NodeJS.ProcessEnv {
  const file = folder.path(name, 'local.env');
  return existsSync(file) ? readSettingsFile(file, name) : {};
}

function specOf(folder: PartyFolder, name: ServiceName): ServiceSpec {
  // The port can change while the server runs, and the configuration has the one that the server uses.
  const isReady = async (): Promise<boolean> => {
    const address = /^listen: "(.+)"/m.exec(readText(folder.path(name, 'nats-server.conf'), 'NATS configuration'))?.[1];
    return address === undefined || isListening(`tls://${address.replace(/^(0\.0\.0\.0|\[::\]):/, `${LOOPBACK}:`)}`);
  };
  const canReload = process.platform !== 'win32';
  const brokerFiles = canReload ? RELOADED_BROKER_FILES : BROKER_FILES;
  return {
    name,
    directory: folder.path(name),
    watched: (name === 'broker' ? brokerFiles : NODE_FILES).map((file) => folder.path(name, file)),
    ...(name === 'broker' && canReload ? { reload: { fixedPart, isReady } } : {}),
    settings: () => ({
      // The settings of release 0.3.0 lack this directory.
      ...(name === 'member' ? { CLIENT_CHANGES_DIR: CLIENT_CHANGES } : {}),
      ...(name === 'broker' ? {} : readSettingsFile(folder.path(name, 'settings.env'))),
      ...localSettings(folder, name),
    }),
  };
}

/** Returns how to run the named services of a party, or all of them. Throws a CliError if the party lacks one. */
export function partyServices(folder: PartyFolder, names: readonly ServiceName[]): ServiceSpec[] {
  const id = swarmId(nativeHash, folder.genesis());
  if (!existsSync(folder.path(VOTING_STATE))) checkNeverVoted(folder, id);
  const all: readonly ServiceName[] = ['broker', ...folder.services];
  const missing = names.find((name) => !all.includes(name));
  if (missing !== undefined) throw usageError(`${folder.name} has no ${missing}: choose from ${all.join(', ')}.`);
  const specs = all.filter((name) => names.length === 0 || names.includes(name)).map((name) => specOf(folder, name));
  // An invalid file must fail before the first service starts.
  for (const { settings } of specs) settings();
  return specs;
}
