import { type CallOptions, type PendingChange, type PolicyTerms } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { type DeployApp, policyWithDefaults } from '@concordat/shared-state';
import { keyName, namesOf } from '@concordat/shared-state/display-names';
import { cellText } from '@concordat/tooling';
import { deployIn } from '../applications/app-text';
import { changedParts, existingApp } from '../applications/deployed';
import { replacementDetails, replacementIn } from '../clients/key-replacement';
import { clientTexts, namesIn } from '../clients/shown-names';
import { unadmittedKeys, unadmittedText } from '../clients/unadmitted-keys';
import { memoryWarnings } from '../state/memory-warning';
import { tierWarnings } from '../ticket/cost-flags';
import { keyWarnings, type ReviewOptions } from '../ticket/key-review';
import { existingPolicy, recordsIn } from '../ticket/policy-reads';
import { policyDifferences } from '../ticket/policy-text';
import { type ChangeDetails } from './change-text';

const AS_TEXT = { json: false };

async function policyDetails(swarm: StateClient, terms: PolicyTerms, options: ReviewOptions): Promise<ChangeDetails> {
  const empty = { name: terms.name, kinds: [], requesters: [], executors: [], rule: 'majority' } as const;
  const limits = { timeoutMs: options.timeoutMs };
  const before = (await existingPolicy(swarm.tickets, terms.name, limits)) ?? policyWithDefaults(empty, 0);
  const after = policyWithDefaults(terms, before.version);
  const records = await recordsIn(swarm, [before, after], limits);
  const names = namesOf([...records.values()], keyName);
  const warnings = [...keyWarnings(swarm, { before, after }, records, options), ...tierWarnings(after)];
  return { names, effects: policyDifferences(before, after, names), warnings };
}

async function deployEffects(swarm: StateClient, request: DeployApp, options: CallOptions): Promise<string[]> {
  const before = await existingApp(swarm, request.app, options);
  if (before === undefined) return [];
  const changed = changedParts(before, request).join(', ') || 'nothing';
  return [`replaces version ${before.version}, keeps its data, and changes: ${changed}`];
}

/** Reads the names of the clients in a change, and its effect on a policy, application, namespace, client or access. */
export async function detailsOf(
  swarm: StateClient,
  pending: PendingChange,
  options: ReviewOptions,
): Promise<ChangeDetails> {
  const { change } = pending;
  const limits = { timeoutMs: options.timeoutMs };
  const replacement = replacementIn(change);
  if (replacement !== undefined) return replacementDetails(swarm, replacement, pending, limits);
  if (change.kind !== 'state') return { names: {}, effects: [] };
  const { request } = change;
  if (request.op === 'set_policy') return policyDetails(swarm, request as unknown as PolicyTerms, options);
  if (request.op === 'set_limits' && typeof request['bytes'] === 'number')
    return { names: {}, effects: [], warnings: await memoryWarnings(swarm, request['bytes'], options) };
  if (request.op === 'set_access' && request['closed'] === true)
    return {
      names: {},
      effects: (await unadmittedKeys(swarm, limits)).map((key) => `refuses ${unadmittedText(key)}`),
    };
  const names = await namesIn(swarm, request, AS_TEXT);
  const deployed = deployIn(change);
  if (deployed !== undefined) return { names, effects: await deployEffects(swarm, deployed, limits) };
  const effects = ['writers', 'readers'].flatMap((list) => {
    const ids = request[list];
    return Array.isArray(ids) ? `sets the ${list} to ${cellText(clientTexts(ids as string[], names))}` : [];
  });
  return { names, effects };
}
