import { existsSync, rmSync } from 'node:fs';
import { GUARDS } from '@concordat/local-swarm';
import { usageError } from '@concordat/tooling';
import { jsonText } from '../files';
import { configureParty } from './configure-party';
import { addressOf, type PartyFolder, serviceName } from './party-folder';
import { authorityKeyOf, expiryOf, keysOf, type Party, type PublicFile } from './public-file';

/** Returns the values that no other party may use, each in the words of an error message. */
const claimsOf = (party: Party): string[] => [
  ...[party.name, ...GUARDS.map((role) => serviceName(party.name, role))].map((name) => `the name ${name}`),
  ...[party.route_port, party.http_port ?? []].flat().map((port) => `the address ${addressOf(party.host, port)}`),
  `the CA key ${authorityKeyOf(party)}`,
  ...[party.bls_key, ...keysOf(party).map(([, key]) => key.public_key)].map((key) => `the key ${key}`),
];

/** Throws a CliError if a new party's authority has expired, or if a name, address or key appears twice. */
export function checkAdmission(added: readonly Party[], known: readonly Party[] = []): void {
  const expired = added.find((party) => !(expiryOf(party) > Date.now()));
  if (expired !== undefined)
    throw usageError(
      `the CA certificate of ${expired.name} has expired: that party must run \`concordat party renew\`.`,
    );
  const owners = new Map<string, string>();
  for (const party of [...known, ...added])
    for (const claim of claimsOf(party)) {
      const owner = owners.get(claim);
      if (owner !== undefined)
        throw usageError(
          `${owner} and ${party.name} both use ${claim}: each party needs one file, with its own values.`,
        );
      owners.set(claim, party.name);
    }
}

/** Lets this party's NATS server exchange messages with the servers of other parties. Throws a CliError on failure. */
export function trustParties(folder: PartyFolder, files: readonly PublicFile[]): void {
  folder.genesis();
  const known = [folder.own(), ...folder.peers()];
  for (const { party } of files) {
    const earlier = known.find(({ name }) => name === party.name);
    if (earlier !== undefined && authorityKeyOf(earlier) !== authorityKeyOf(party))
      throw usageError(
        `the new file of ${party.name} has another certificate authority than the trusted one. If ${party.name} confirms the change, run \`concordat party distrust ${party.name}\` first.`,
      );
  }
  const others = files.filter(({ party }) => party.name !== folder.name);
  const added = others.map(({ party }) => party);
  checkAdmission(
    added,
    known.filter(({ name }) => !added.some((party) => party.name === name)),
  );
  for (const file of others) folder.files.keep(folder.peerFile(file.party.name), jsonText(file));
  configureParty(folder);
}

/** Removes a party's route and certificate authority from this party's NATS server. Throws a CliError on failure. */
export function distrustParty(folder: PartyFolder, name: string): void {
  const isTrusted = existsSync(folder.peerFile(name));
  rmSync(folder.peerFile(name), { force: true });
  // Rewrite the configuration in any case, because an earlier run may have stopped after it removed the file.
  configureParty(folder);
  if (!isTrusted) throw usageError(`${name} is not a trusted party: \`concordat party show\` lists them.`);
}
