import { type CallOptions, type OperatorChange, type PolicyTerms } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { policyWithDefaults } from '@concordat/shared-state';
import { cellText } from '@concordat/tooling';
import { clientTexts, namesIn } from '../clients/shown-names';
import { unadmittedKeys, unadmittedText } from '../clients/unadmitted-keys';
import { existingPolicy } from '../ticket/policy-reads';
import { policyDifferences } from '../ticket/policy-text';
import { type ChangeDetails } from './change-text';

const AS_TEXT = { json: false };

async function policyDetails(swarm: StateClient, terms: PolicyTerms, options: CallOptions): Promise<ChangeDetails> {
  const empty = { name: terms.name, kinds: [], requesters: [], executors: [], rule: 'majority' } as const;
  const before = (await existingPolicy(swarm.tickets, terms.name, options)) ?? policyWithDefaults(empty, 0);
  const names = await namesIn(swarm, [before, terms], AS_TEXT);
  return { names, effects: policyDifferences(before, policyWithDefaults(terms, before.version), names) };
}

/** Reads the names of the clients in a change, and what the change would do to a policy, a namespace or to access. */
export async function detailsOf(
  swarm: StateClient,
  change: OperatorChange,
  options: CallOptions,
): Promise<ChangeDetails> {
  if (change.kind !== 'state') return { names: {}, effects: [] };
  const { request } = change;
  if (request.op === 'set_policy') return policyDetails(swarm, request as unknown as PolicyTerms, options);
  if (request.op === 'set_access' && request['closed'] === true)
    return {
      names: {},
      effects: (await unadmittedKeys(swarm, options)).map((key) => `refuses ${unadmittedText(key)}`),
    };
  const names = await namesIn(swarm, request, AS_TEXT);
  const effects = ['writers', 'readers'].flatMap((list) => {
    const ids = request[list];
    return Array.isArray(ids) ? `sets the ${list} to ${cellText(clientTexts(ids as string[], names))}` : [];
  });
  return { names, effects };
}
