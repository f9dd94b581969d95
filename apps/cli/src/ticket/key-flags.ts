import { type Approver, type CallOptions } from '@concordat/client';
import { fullName, keysOf } from '@concordat/shared-state';
import { isClientId, resemblesClient } from '@concordat/shared-state/display-names';
import { cellText, usageError } from '@concordat/tooling';
import { isFile, isFullName } from '../clients/client-arguments';
import { type ApproverArguments } from './approver-arguments';
import { type KeyEdit, ownerOf, unchanged } from './approver-edit';
import { type ClientRecords, type PolicySwarm, recordsIn } from './policy-reads';

/** The flags of `ticket policy update` that change the keys of approvers. */
export interface KeyFlags {
  readonly addKey?: readonly string[];
  readonly removeKey?: readonly string[];
}

function nameOf(id: string, records: ClientRecords): string | undefined {
  const record = records.get(id);
  return record && fullName(record);
}

function onlyOne(ids: readonly string[], item: string, text: string): string {
  const [id, other] = ids;
  if (id === undefined) throw unchanged(`the policy has no ${item} ${text}: see \`concordat ticket policy show\``);
  if (other !== undefined)
    throw usageError(`'${cellText(text)}' matches several ${item}s of the policy: pass one of ${ids.join(', ')}.`);
  return id;
}

/**
 * Resolves `--add-key` and `--remove-key`. The name of an approver or a removed key is looked up among the policy's own
 * keys, because a lost key's name may already belong to its replacement.
 */
export async function keyEditOf(
  swarm: PolicySwarm,
  policy: string,
  { addKey = [], removeKey = [] }: KeyFlags,
  given: ApproverArguments,
  options: CallOptions,
): Promise<KeyEdit> {
  if (addKey.length + removeKey.length === 0) return { add: [], remove: [] };
  const { approvers } = await swarm.tickets.policy(policy, options);
  const records = await recordsIn(swarm, approvers, options);
  const idsOf = async (text: string, flag: string): Promise<string[]> =>
    isFullName(text) && !isFile(text)
      ? [...records.keys()].filter((id) => nameOf(id, records) === text)
      : [await given.clients.id(text, flag, 'refer')];
  const approversOf = async (text: string): Promise<Approver[]> => {
    const isClient = text === 'me' || isClientId(text) || isFullName(text) || isFile(text);
    const owners = (isClient ? await idsOf(text, '--add-key') : []).map((id) => ownerOf(approvers, id));
    const isLabel = !isClient || !resemblesClient(text);
    return approvers.filter((each) => owners.includes(each) || (isLabel && each.name === text));
  };
  const add: KeyEdit['add'][number][] = [];
  const remove: string[] = [];
  for (const text of removeKey) {
    const keys = (await idsOf(text, '--remove-key')).filter((id) => approvers.flatMap(keysOf).includes(id));
    remove.push(onlyOne(keys, 'key', text));
  }
  for (const text of addKey) {
    const at = text.indexOf('=');
    if (at < 1) throw usageError('--add-key needs an approver and a key, such as acme/alice=acme/alice-2:CODE.');
    const owners = await approversOf(text.slice(0, at));
    const ownerIds = owners.map(({ id }) => id);
    const approver = onlyOne(ownerIds, 'approver', text.slice(0, at));
    const keys = await given.keys(text.slice(at + 1), '--add-key');
    add.push(...keys.map((key) => ({ approver, key })));
    remove.push(...replacedKeys(owners.flatMap(keysOf), records, await recordsIn(swarm, keys, options)));
  }
  return { add, remove };
}

/** Returns the keys whose name an added key has taken. They are revoked, because only then is a name free. */
const replacedKeys = (keys: readonly string[], records: ClientRecords, added: ClientRecords): string[] =>
  keys.filter((key) =>
    [...added.values()].some(
      (each) => each.id !== key && each.state === 'admitted' && fullName(each) === nameOf(key, records),
    ),
  );
