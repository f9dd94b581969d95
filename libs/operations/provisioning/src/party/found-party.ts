import { existsSync, rmSync } from 'node:fs';
import { nativeHash } from '@concordat/crypto';
import { GUARD_ROLES } from '@concordat/guards';
import { settingsOf, type SwarmForm } from '@concordat/local-swarm';
import {
  digest,
  fromBase64Url,
  type Genesis,
  type MemberOptions,
  needsBlsKeys,
  nodeId,
  PREDECESSOR_SNAPSHOT,
  protocolOf,
  swarmId,
  type TableGuard,
} from '@concordat/protocol';
import { CliError, createGenesis, genesisText, keepSnapshot, sha256, usageError } from '@concordat/tooling';
import { idOf } from '../clients/admission';
import { VOTING_STATE } from './earlier-votes';
import { type PartyFolder, serviceName } from './party-folder';
import { checkAdmission, trustParties } from './peers';
import { expiryOf, type Party, partyDigest, type PublicFile, SCHEME } from './public-file';
import { switchSwarm } from './switch-swarm';

/** The options on which all founders must agree. */
export interface FoundingTerms extends SwarmForm {
  readonly swarm: string;
  readonly operatorThreshold?: number;
}

export const majorityOf = (count: number): number => Math.floor(count / 2) + 1;

/** Returns a party's guards. They are appointed for as long as the party's CA certificate is valid. */
export const guardsOf = (party: Party): TableGuard[] =>
  GUARD_ROLES.flatMap((role) => {
    const key = party.guards[role];
    if (key === undefined) return [];
    const publicKey = fromBase64Url(key.public_key);
    return { nodeId: serviceName(party.name, role), role, publicKey, until: expiryOf(party) };
  });

function memberOf(party: Party, withBlsKey: boolean): MemberOptions {
  const bls = { publicKey: fromBase64Url(party.bls_key), possession: fromBase64Url(party.bls_possession) };
  const publicKey = fromBase64Url(party.member.public_key);
  return { nodeId: nodeId(party.name), publicKey, ...(withBlsKey ? { bls } : {}) };
}

function genesisOf(founders: readonly Party[], terms: FoundingTerms): Genesis {
  const parties = [...founders].sort((a, b) => (a.name < b.name ? -1 : 1));
  const settings = settingsOf(terms, parties.length);
  const genesis = createGenesis({
    ...settings,
    swarm: terms.swarm,
    scheme: SCHEME,
    members: parties.map((party) => memberOf(party, needsBlsKeys(settings))),
    operators: parties.map(({ operator }) => fromBase64Url(operator.public_key)),
    operatorNames: parties.map(({ name }) => name),
    operatorThreshold: terms.operatorThreshold ?? majorityOf(parties.length),
    guards: parties.flatMap(guardsOf),
    predecessor: terms.predecessor,
  });
  // Through this field, the swarm id also covers the addresses and authorities, which the genesis does not list.
  return { ...genesis, random: digest(sha256(parties.map(partyDigest).join(''))) };
}

/** Returns the genesis with which the member has run, if these terms built it when an older protocol was the default. */
function repeatedGenesis(folder: PartyFolder, parties: readonly Party[], terms: FoundingTerms): Genesis | undefined {
  const hasRun = [VOTING_STATE, 'genesis.json'].every((name) => existsSync(folder.path(name)));
  if (!hasRun || terms.protocolVersion !== undefined) return undefined;
  const current = folder.genesis();
  try {
    const built = genesisOf(parties, { ...terms, protocolVersion: protocolOf(current.table) });
    return genesisText(built) === genesisText(current) ? built : undefined;
  } catch (thrown) {
    // The terms need a newer protocol, so they are not the earlier ones.
    if (thrown instanceof CliError) return undefined;
    throw thrown;
  }
}

/**
 * Builds the genesis from the public files of all founders, and writes this party's configuration. It can be repeated
 * with other files or terms until the member has decided a request, and with `abandon` also afterwards. Rejects with
 * a CliError on failure.
 */
export async function foundParty(
  folder: PartyFolder,
  files: readonly PublicFile[],
  terms: FoundingTerms & { readonly abandon?: boolean },
): Promise<Genesis> {
  const parties = files.map(({ party }) => party);
  checkAdmission(parties);
  if (!parties.map(partyDigest).includes(partyDigest(folder.own())))
    throw usageError(`none of the files equals ${folder.publicFile}: pass this party's own public file too.`);
  const joining = parties.find(({ join }) => join !== undefined);
  if (joining !== undefined)
    throw usageError(`${joining.name} was created to join an existing swarm: use \`concordat party trust\` instead.`);
  const genesis =
    (terms.abandon === true ? undefined : repeatedGenesis(folder, parties, terms)) ?? genesisOf(parties, terms);
  const hasRun = await switchSwarm(folder, genesis, terms.abandon === true);
  keepSnapshot(folder.path(), terms);
  folder.files.adopt(folder.path(PREDECESSOR_SNAPSHOT));
  // A repeated command must not restore the trust in a founder that was removed since.
  if (hasRun) return genesis;
  // A party that returns to an earlier swarm may have revoked some of that swarm's clients in the meantime.
  for (const { swarm_id: id, admission, revoked } of folder.clients.records())
    if (revoked === true && id === swarmId(nativeHash, genesis))
      folder.clients.enqueue({ op: 'revoke_client', id: idOf(admission) });
  for (const { name } of folder.peers()) rmSync(folder.peerFile(name));
  trustParties(folder, files);
  return genesis;
}
