import { tableAfterChange } from '@concordat/consensus';
import { nativeHash } from '@concordat/crypto';
import {
  type EpochTable,
  isRefusal,
  namedOperators,
  needsBlsKeys,
  operatorThresholdOf,
  swarmId,
  type TableChange,
  type TableStep,
  toBase64Url,
} from '@concordat/protocol';
import { usageError } from '@concordat/tooling';
import { guardsOf, majorityOf } from './found-party';
import { type PartyFolder, serviceName } from './party-folder';
import { type Party } from './public-file';

/** A party to add, a party to remove, or both. */
export interface PartyChange {
  readonly added?: string;
  readonly removed?: string;
  readonly f?: number;
  readonly operatorThreshold?: number;
}

type JoiningParty = Party & { readonly join: NonNullable<Party['join']> };

function joiningParty(folder: PartyFolder, name: string): JoiningParty {
  const party = folder.peers().find((peer) => peer.name === name);
  if (party === undefined)
    throw usageError(`${name} is not a trusted party: run \`concordat party trust\` with its public file first.`);
  if (party.join?.swarm_id !== swarmId(nativeHash, folder.genesis()))
    throw usageError(
      `${name} was not created to join this swarm: it must run \`concordat party init --join genesis.json\` in a new directory.`,
    );
  return { ...party, join: party.join };
}

const joinSteps = (table: EpochTable, party: JoiningParty, faults: Pick<PartyChange, 'f'>): TableStep[] => [
  {
    kind: 'join',
    node_id: party.name,
    public_key: party.member.public_key,
    epoch: 0,
    stable_sequence: 0,
    proof_of_possession: party.join.proof,
    ...(needsBlsKeys(table) ? { bls_key: party.bls_key, bls_possession: party.bls_possession } : {}),
    ...faults,
  },
  ...guardsOf(party).map(({ nodeId, role, publicKey, until }): TableStep => ({
    kind: 'appoint',
    node_id: nodeId,
    role,
    public_key: toBase64Url(publicKey),
    until,
  })),
];

const leaveSteps = (
  { members, guards = [] }: EpochTable,
  name: string,
  faults: Pick<PartyChange, 'f'>,
): TableStep[] => [
  ...members
    .filter(({ nodeId }) => nodeId === name)
    .map((): TableStep => ({ kind: 'leave', node_id: name, ...faults })),
  ...guards
    .filter(({ nodeId, role }) => nodeId === serviceName(name, role))
    .map(({ nodeId }): TableStep => ({ kind: 'dismiss', node_id: nodeId })),
];

/** Returns undefined if the party still has a member, but its operator key was already removed. */
function operatorKeyOf(table: EpochTable, name: string): string | undefined {
  const operators = namedOperators(table);
  const found = operators.find((operator) => operator.name === name);
  if (found !== undefined || table.members.some(({ nodeId }) => nodeId === name)) return found?.key;
  const names = operators.map((operator) => operator.name).join(', ');
  throw usageError(`${name} is not an operator of this swarm, or was already removed: the operators are ${names}.`);
}

function operatorSteps(table: EpochTable, party: Party | undefined, change: PartyChange): TableStep[] {
  const key = change.removed === undefined ? undefined : operatorKeyOf(table, change.removed);
  const least = party !== undefined && key === undefined ? majorityOf(table.operators.length + 1) : 1;
  const threshold = change.operatorThreshold ?? Math.max(least, operatorThresholdOf(table));
  if (key === undefined && party === undefined && threshold === operatorThresholdOf(table)) return [];
  return [
    {
      kind: 'operators',
      ...(key === undefined ? {} : { remove: [key] }),
      ...(party === undefined ? {} : { add: [{ name: party.name, key: party.operator.public_key }] }),
      threshold,
    },
  ];
}

/**
 * Returns one atomic change for the member, the operator key and the guards of each named party. The keys to remove
 * come from the member table, because a party may have rotated those in its public file. Throws a CliError on failure.
 */
export function partyChange(folder: PartyFolder, table: EpochTable, change: PartyChange): TableChange {
  const { added, removed } = change;
  if (added === removed) throw usageError('the new party needs another name than the party that it replaces.');
  const party = added === undefined ? undefined : joiningParty(folder, added);
  // In a replacement, the join could otherwise raise f, and the leave would then have to lower it.
  const f = change.f ?? (added !== undefined && removed !== undefined ? table.f : undefined);
  const faults = f === undefined ? {} : { f };
  const operators = operatorSteps(table, party, change);
  const [join, ...appointments] = party === undefined ? [] : joinSteps(table, party, faults);
  const changes = [
    ...(join === undefined ? [] : [join]),
    ...(removed === undefined ? [] : leaveSteps(table, removed, faults)),
    ...appointments,
    ...operators,
  ];
  const [first, second] = changes;
  return first !== undefined && second === undefined ? first : { kind: 'together', changes };
}

/** Returns the member table after a change. Throws a CliError if the members would reject the change. */
export function tableAfter(table: EpochTable, change: TableChange): EpochTable {
  const changed = tableAfterChange(table, change);
  if (isRefusal(changed)) throw usageError(`the change is not possible: ${changed.refused}.`);
  return changed;
}
