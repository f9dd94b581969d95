import { type Approver, type PolicyTerms } from '@concordat/client';
import { RULES } from '@concordat/shared-state';
import { usageError } from '@concordat/tooling';
import { InvalidArgumentError } from 'commander';
import { type ClientArguments, isFullName } from '../clients/client-arguments';
import { readSaved, sourceName } from '../state/user-input';
import { jsonOf } from './user-input';

const POLICY_BYTES_MAX = 1024 * 1024;

export function ruleOf(text: string): PolicyTerms['rule'] {
  const rule = /^\d+$/.test(text) ? Number(text) : RULES.find((word) => word === text);
  if (rule === undefined)
    throw new InvalidArgumentError(`It must be a number of approvals, or one of ${RULES.join(', ')}.`);
  return rule;
}

/** Resolves approvers of the form `[label=]client`. */
export async function approversOf(
  texts: readonly string[],
  flag: string,
  clients: ClientArguments,
): Promise<Approver[]> {
  const approvers: Approver[] = [];
  for (const text of texts) {
    const at = text.indexOf('=');
    const id = await clients.id(text.slice(at + 1), flag, 'grant');
    approvers.push(at < 0 ? { id } : { id, name: text.slice(0, at) });
  }
  return approvers;
}

/** Reads a policy from a JSON file, and replaces each `party/name` that stands for a client id. The caller validates it. */
export async function readTerms(file: string, clients: ClientArguments): Promise<object> {
  const terms = jsonOf(await readSaved(file, POLICY_BYTES_MAX), sourceName(file));
  if (typeof terms !== 'object' || terms === null || Array.isArray(terms))
    throw usageError(`${sourceName(file)} must contain one policy, as a JSON object.`);
  const resolved = async (item: unknown): Promise<unknown> => {
    if (typeof item === 'object' && item !== null && 'id' in item) return { ...item, id: await resolved(item.id) };
    return typeof item === 'string' && isFullName(item) ? (await clients.named(item, 'grant')).id : item;
  };
  const { requesters, approvers, executors } = terms as Record<string, unknown>;
  for (const list of [requesters, approvers, executors])
    if (Array.isArray(list)) for (const [index, item] of list.entries()) list[index] = await resolved(item);
  return terms;
}
