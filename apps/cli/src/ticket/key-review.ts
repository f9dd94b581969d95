import { type CallOptions, type Policy, StateError } from '@concordat/client';
import { failureMessage, fullName, keysOf, validatePolicy } from '@concordat/shared-state';
import { readGenesisFile, usageError } from '@concordat/tooling';
import { type Output } from '../output/output';
import { type ApproverArguments } from './approver-arguments';
import { namesakeWarnings, originWarnings } from './key-warnings';
import { type ClientRecords, type PolicySwarm, recordsIn } from './policy-reads';
import { unmetRuleWarnings } from './unmet-rules';

/** A policy before and after a change. */
interface PolicyChange {
  readonly before: Policy | undefined;
  readonly after: Policy;
}

interface Parties {
  readonly clients: Pick<PolicySwarm['clients'], 'parties'>;
}

export interface ReviewOptions extends Pick<CallOptions, 'timeoutMs'> {
  /** The path of the genesis file. */
  readonly genesis: string;
}

/** `concordat party` gives a party's member and its operator the same name. In other swarms, one owner runs all members. */
function hasSeveralParties({ clients }: Parties, genesisFile: string): boolean {
  if ((clients.parties?.length ?? 0) < 2) return false;
  const { members, operatorNames } = readGenesisFile(genesisFile).table;
  return members.some(({ nodeId }) => operatorNames?.includes(nodeId));
}

function refuseSigningPasskeys({ requesters, executors }: Policy, records: ClientRecords): void {
  for (const id of [requesters, executors].flat()) {
    const client = records.get(id);
    if (client?.passkey !== undefined)
      throw usageError(
        `${fullName(client)} is a passkey, which can only vote: it cannot be ${executors.includes(id) ? 'an executor' : 'a requester'}. Specify a client that has a key file.`,
      );
  }
}

/** A passkey's id covers its party and origin, so one public key can have several ids. */
function refuseSharedKeys({ approvers }: Policy, records: ClientRecords): void {
  const owners = new Map<string, { readonly approver: string; readonly name: string }>();
  for (const approver of approvers)
    for (const client of keysOf(approver).flatMap((key) => records.get(key) ?? [])) {
      const owner = owners.get(client.key) ?? { approver: approver.id, name: fullName(client) };
      if (owner.approver !== approver.id)
        throw usageError(
          `the key of ${owner.name} would vote for two approvers: give ${fullName(client)} to only one.`,
        );
      owners.set(client.key, owner);
    }
}

/** Members cannot check a policy that goes to a file. */
function refuseInvalid({ before, after }: PolicyChange): void {
  const failure = validatePolicy(after);
  if (failure === undefined) return;
  const hasFewer = after.approvers.length < (before?.approvers.length ?? 0);
  const advice = hasFewer
    ? '. To remove an approver, add another one in the same command, or lower the rule if it stays above 0'
    : '';
  throw new StateError(failure.error, failureMessage(failure) + advice, failure);
}

/** Returns the warnings about the keys of a policy that an operator sets or approves. */
export const keyWarnings = (
  swarm: Parties,
  { before, after }: PolicyChange,
  records: ClientRecords,
  { genesis }: ReviewOptions,
): string[] => [
  ...namesakeWarnings(before, after, records),
  ...unmetRuleWarnings([after], [...records.values()], swarm.clients),
  ...(hasSeveralParties(swarm, genesis) ? originWarnings(after, records) : []),
];

/** Checks a policy's keys before an operator signs it, and prints warnings. Rejects with a CliError if a key is unfit. */
export async function reviewKeys(
  swarm: PolicySwarm,
  change: PolicyChange,
  given: ApproverArguments,
  options: ReviewOptions,
  output: Pick<Output, 'warning'>,
): Promise<void> {
  const records = await recordsIn(swarm, change.after, { timeoutMs: options.timeoutMs });
  refuseSigningPasskeys(change.after, records);
  given.requireCodes(change.before);
  refuseSharedKeys(change.after, records);
  refuseInvalid(change);
  for (const warning of keyWarnings(swarm, change, records, options)) output.warning(warning);
}
