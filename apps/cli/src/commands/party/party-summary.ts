import { existsSync } from 'node:fs';
import { nativeHash } from '@concordat/crypto';
import { swarmId } from '@concordat/protocol';
import { addressOf, fingerprintOf, partyDigest, type PartyFolder } from '@concordat/provisioning';
import { EXIT, type ExitCode, renderFields, renderTable } from '@concordat/tooling';
import { type Output } from '../../output/output';

/** Prints a party's swarm, its clients and the parties that it trusts, followed by the user's next steps. */
export function printParty(folder: PartyFolder, output: Output, ...nextSteps: readonly string[]): ExitCode {
  const genesis = existsSync(folder.path('genesis.json')) ? folder.genesis() : undefined;
  const id = genesis && swarmId(nativeHash, genesis);
  const parties = [folder.own(), ...folder.peers()].map((party) => ({
    name: party.name,
    route: addressOf(party.host, party.route_port),
    fingerprint: fingerprintOf(partyDigest(party)),
  }));
  const value = {
    party: folder.name,
    public_file: folder.publicFile,
    swarm: genesis?.swarm,
    swarm_id: id,
    fingerprint: id && fingerprintOf(id),
    parties,
    clients: Object.keys(folder.settings.clients),
    written: folder.files.written,
  };
  output.result(value, () =>
    [
      renderFields([
        ['party', value.party],
        ['swarm', value.swarm],
        ['swarm fingerprint', value.fingerprint],
        ['clients', value.clients.length === 0 ? undefined : value.clients],
      ]),
      renderTable(
        ['trusted party', 'route', 'file fingerprint'],
        parties.map(({ name, route, fingerprint }) => [name, route, fingerprint]),
      ),
      ...nextSteps,
    ].join('\n'),
  );
  return EXIT.done;
}
