import { existsSync } from 'node:fs';
import { nativeHash } from '@concordat/crypto';
import { swarmId } from '@concordat/protocol';
import {
  accessOf,
  addressOf,
  adminName,
  clientIdIn,
  fingerprintOf,
  partyDigest,
  type PartyFolder,
} from '@concordat/provisioning';
import { type AdmittedClient } from '@concordat/shared-state';
import { cellText, EXIT, type ExitCode, renderFields, renderTable } from '@concordat/tooling';
import { type Output } from '../../output/output';

const VIEW_TIMEOUT_MS = 2_000;

/** What the `party` commands print with `--json`. */
interface Summary {
  readonly party: string;
  readonly public_file: string;
  readonly swarm: string | undefined;
  readonly swarm_id: string | undefined;
  readonly fingerprint: string | undefined;
  readonly parties: readonly Readonly<Record<'name' | 'route' | 'fingerprint', string>>[];
  readonly clients: readonly string[];
  /** The clients that are passkeys. Only the running member knows them. */
  readonly passkeys: readonly string[];
  /** The clients that were admitted before the party founded another swarm. */
  readonly outdated_clients: readonly string[];
  /** The changes of clients that the member has not seen executed. */
  readonly changes: readonly { readonly client: string; readonly op: string; readonly refused: string | undefined }[];
  readonly written: readonly string[];
}

/** Describes a party. `view` has the clients that its member knows, which include those of a predecessor swarm. */
export function summaryOf(folder: PartyFolder, view: readonly AdmittedClient[] = []): Summary {
  const genesis = existsSync(folder.path('genesis.json')) ? folder.genesis() : undefined;
  const id = genesis && swarmId(nativeHash, genesis);
  const admin = genesis && adminName(genesis);
  const records = folder.clients.records();
  const names = new Map(records.map((record) => [clientIdIn(record), record.admission.name]));
  const revokedKeys = new Set(view.filter(({ state }) => state !== 'admitted').map(({ key }) => key));
  const active = records.filter(({ revoked, admission }) => revoked !== true && !revokedKeys.has(admission.key));
  const recordedKeys = new Set(records.map(({ admission }) => admission.key));
  const clients = new Set([
    ...Object.keys(folder.settings.clients),
    ...active.map(({ admission }) => admission.name),
    ...view.filter((client) => client.state === 'admitted' && !recordedKeys.has(client.key)).map(({ name }) => name),
  ]);
  return {
    party: folder.name,
    public_file: folder.publicFile,
    swarm: genesis?.swarm,
    swarm_id: id,
    fingerprint: id && fingerprintOf(id),
    parties: [folder.own(), ...folder.peers()].map((party) => ({
      name: party.name,
      route: addressOf(party.host, party.route_port),
      fingerprint: fingerprintOf(partyDigest(party)),
    })),
    clients: [...clients].filter((name) => name !== admin),
    passkeys: view
      .filter(({ state, passkey }) => state === 'admitted' && passkey !== undefined)
      .map(({ name }) => name),
    outdated_clients: active.filter(({ swarm_id }) => swarm_id !== id).map(({ admission }) => admission.name),
    changes: folder.clients.changes().map((change) => ({
      client: names.get(change.id) ?? view.find((client) => client.id === change.id)?.name ?? change.id,
      op: change.request.op,
      refused: change.error?.message,
    })),
    written: [...new Set(folder.files.written)],
  };
}

/** Warns if a public file does not say where clients reach that party's member. */
export function warnOfMissingPorts(folder: PartyFolder, output: Output): void {
  const names = [folder.own(), ...folder.peers()].flatMap(({ name, http_port }) =>
    http_port === undefined ? name : [],
  );
  if (names.length > 0)
    output.warning(
      `the public files of ${names.join(', ')} have no HTTPS port, so other parties' clients cannot use those members: each of them runs \`concordat party renew\` with its authority/, and the others \`concordat party trust\` with the new file.`,
    );
}

function print(folder: PartyFolder, value: Summary, output: Output, lines: readonly string[]): ExitCode {
  warnOfMissingPorts(folder, output);
  if (value.outdated_clients.length > 0)
    output.warning(
      `these clients have the genesis of another swarm: ${value.outdated_clients.join(', ')}. Run \`concordat client refresh\` with the directory of each.`,
    );
  const labelled = (name: string): string => (value.passkeys.includes(name) ? `${name} (passkey)` : name);
  output.result(value, () =>
    [
      renderFields([
        ['party', value.party],
        ['swarm', value.swarm],
        ['swarm fingerprint', value.fingerprint],
        ['clients', value.clients.length === 0 ? undefined : value.clients.map(labelled)],
      ]),
      renderTable(
        ['trusted party', 'route', 'file fingerprint'],
        value.parties.map(({ name, route, fingerprint }) => [name, route, fingerprint]),
      ),
      ...lines,
    ].join('\n'),
  );
  return EXIT.done;
}

/** Prints a party's swarm, its clients and the parties that it trusts, followed by the user's next steps. */
export const printParty = (folder: PartyFolder, output: Output, ...nextSteps: readonly string[]): ExitCode =>
  print(folder, summaryOf(folder), output, nextSteps);

/** Like `printParty`, with the clients that only the member knows, and the changes that wait or were refused. */
export async function showParty(folder: PartyFolder, output: Output): Promise<ExitCode> {
  const hasRun = ['genesis.json', 'member/key.json.voting-state'].every((name) => existsSync(folder.path(name)));
  const value = summaryOf(folder, hasRun ? await accessOf(folder, VIEW_TIMEOUT_MS).ownView() : []);
  const lines = value.changes.map(({ client, op, refused }) => {
    const change = `The ${op === 'admit_client' ? 'admission' : 'revocation'} of ${client}`;
    return refused === undefined
      ? `${change} waits until your member confirms it, which needs a quorum. \`concordat client list\` shows what the swarm has executed.`
      : `${change} was refused (${cellText(refused)}): \`concordat party revoke\` removes the client.`;
  });
  return print(folder, value, output, lines);
}
