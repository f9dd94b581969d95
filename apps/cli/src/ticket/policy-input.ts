import { type PolicyTerms } from '@concordat/client';
import { lineOfField } from '@concordat/crypto';
import { failureMessage, RULES, validateRequest } from '@concordat/shared-state';
import { usageError } from '@concordat/tooling';
import { InvalidArgumentError } from 'commander';
import { readSaved, sourceName } from '../state/user-input';
import { type ApproverArguments, isKeyName } from './approver-arguments';
import { jsonOf, withoutUndefined } from './user-input';

const POLICY_BYTES_MAX = 1024 * 1024;

export function ruleOf(text: string): PolicyTerms['rule'] {
  const rule = /^\d+$/.test(text) ? Number(text) : RULES.find((word) => word === text);
  if (rule === undefined)
    throw new InvalidArgumentError(`It must be a number of approvals, or one of ${RULES.join(', ')}.`);
  return rule;
}

/** Reads a policy from a JSON file, and replaces each `party/name[:CODE]` by its client id. Rejects with a CliError if it is invalid. */
export async function readTerms(file: string, keys: ApproverArguments): Promise<object> {
  const text = await readSaved(file, POLICY_BYTES_MAX);
  const terms = jsonOf(text, sourceName(file));
  if (typeof terms !== 'object' || terms === null || Array.isArray(terms))
    throw usageError(`${sourceName(file)} must contain one policy, as a JSON object.`);
  const resolved = async (item: unknown): Promise<unknown> => {
    if (typeof item === 'string') return isKeyName(item) ? keys.named(item) : item;
    if (Array.isArray(item)) for (const [index, each] of item.entries()) item[index] = await resolved(each);
    if (typeof item !== 'object' || item === null || !('id' in item)) return item;
    return { ...item, id: await resolved(item.id), ...('keys' in item && { keys: await resolved(item.keys) }) };
  };
  const { requesters, approvers, executors } = terms as Record<string, unknown>;
  await resolved([requesters, approvers, executors]);
  const failure = validateRequest({ ...withoutUndefined({ ...terms, version: undefined }), op: 'set_policy' });
  if (failure === undefined) return terms;
  const path = String(failure.params?.['field']).match(/\w+/g) ?? [];
  const line = lineOfField(
    text,
    path.map((name) => (/^\d+$/.test(name) ? Number(name) : name)),
  );
  throw usageError(`${sourceName(file)}, line ${line}: ${failureMessage(failure)}.`);
}
