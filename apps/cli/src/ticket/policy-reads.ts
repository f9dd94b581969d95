import { type AdmittedClient, type CallOptions, type Policy, StateError, type SwarmTickets } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { clientIdsIn, keyName } from '@concordat/shared-state/display-names';
import { EXIT, type ExitCode } from '@concordat/tooling';
import { namesIn } from '../clients/shown-names';
import { type Session } from '../session';
import { policyText } from './policy-text';
import { unmetRuleWarnings } from './unmet-rules';

export type PolicySwarm = Pick<StateClient, 'tickets' | 'clients'>;

/** Returns the newest version of a policy, or undefined if there is none. */
export const existingPolicy = (
  tickets: SwarmTickets,
  name: string,
  options: CallOptions,
): Promise<Policy | undefined> =>
  tickets.policy(name, options).catch((thrown: unknown) => {
    if (thrown instanceof StateError && thrown.code === 'NO_POLICY') return undefined;
    throw thrown;
  });

/** The records of admitted clients, by client id. */
export type ClientRecords = ReadonlyMap<string, AdmittedClient>;

/** Reads the records of the clients whose ids occur in `value`. */
export async function recordsIn(
  { clients }: PolicySwarm,
  value: unknown,
  options: CallOptions,
): Promise<ClientRecords> {
  const found = await clients.getMany(clientIdsIn(value), options);
  return new Map(found.flatMap((client) => (client === null ? [] : [[client.id, client]])));
}

/** Warns of each policy that can no longer be satisfied. */
export async function warnOfUnmetRules(
  swarm: PolicySwarm,
  policies: readonly Policy[],
  options: CallOptions,
  { output }: Session,
): Promise<void> {
  const records = await recordsIn(
    swarm,
    policies.map(({ approvers }) => approvers),
    options,
  );
  for (const warning of unmetRuleWarnings(policies, [...records.values()], swarm.clients)) output.warning(warning);
}

/** Prints a policy with the names of its clients. */
export async function printPolicy(swarm: PolicySwarm, policy: Policy, { output }: Session): Promise<ExitCode> {
  const names = await namesIn(swarm, policy, output, keyName);
  output.result(policy, () => policyText(policy, names));
  return EXIT.done;
}
