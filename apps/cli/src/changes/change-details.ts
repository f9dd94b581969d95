import { type OperatorChange, type PolicyTerms } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { policyWithDefaults } from '@concordat/shared-state';
import { keyName, namesOf } from '@concordat/shared-state/display-names';
import { cellText } from '@concordat/tooling';
import { clientTexts, namesIn } from '../clients/shown-names';
import { unadmittedKeys, unadmittedText } from '../clients/unadmitted-keys';
import { tierWarnings } from '../ticket/cost-flags';
import { keyWarnings, type ReviewOptions } from '../ticket/key-review';
import { existingPolicy, recordsIn } from '../ticket/policy-reads';
import { policyDifferences } from '../ticket/policy-text';
import { type ChangeDetails } from './change-text';

const AS_TEXT = { json: false };

async function policyDetails(swarm: StateClient, terms: PolicyTerms, options: ReviewOptions): Promise<ChangeDetails> {
  const empty = { name: terms.name, kinds: [], requesters: [], executors: [], rule: 'majority' } as const;
  const before = (await existingPolicy(swarm.tickets, terms.name, options)) ?? policyWithDefaults(empty, 0);
  const after = policyWithDefaults(terms, before.version);
  const records = await recordsIn(swarm, [before, after], options);
  const names = namesOf([...records.values()], keyName);
  const warnings = [...keyWarnings(swarm, { before, after }, records, options), ...tierWarnings(after)];
  return { names, effects: policyDifferences(before, after, names), warnings };
}

/** Reads the names of the clients in a change, and what the change would do to a policy, a namespace or to access. */
export async function detailsOf(
  swarm: StateClient,
  change: OperatorChange,
  options: ReviewOptions,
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
