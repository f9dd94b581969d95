import { type OperatorChange } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { canonicalJson } from '@concordat/protocol';
import { isClientId } from '@concordat/shared-state/display-names';
import { CliError, EXIT } from '@concordat/tooling';

// `me` is another key for each operator, so the same command line would start a separate change for each of them.

/** Returns true if `other` is the change `own` with another client's id in the place of `me`. */
function differsOnlyIn(me: string, own: OperatorChange, other: OperatorChange): boolean {
  const ownParts = canonicalJson(own).split('"');
  const otherParts = canonicalJson(other).split('"');
  if (ownParts.length !== otherParts.length) return false;
  return otherParts.every((part, at) => part === ownParts[at] || (ownParts[at] === me && isClientId(part)));
}

/**
 * Throws a CliError if another operator has proposed this change with that operator's own `me`. The command does not
 * approve that change instead, because it gives rights to a key that this operator has not seen.
 */
export async function refuseSecondVariant(
  { changes }: Pick<StateClient, 'changes'>,
  write: Parameters<StateClient['changes']['of']>[0],
  me: string | undefined,
  timeoutMs: number,
): Promise<void> {
  if (me === undefined) return;
  const list = await changes.list({ timeoutMs });
  if (list.changes.length === 0) return;
  const own = await changes.of(write);
  const variants = list.changes.filter(({ change }) => differsOnlyIn(me, own, change));
  const [first] = variants;
  if (first === undefined || variants.some(({ change }) => canonicalJson(change) === canonicalJson(own))) return;
  const names = first.approvals.map(({ name }) => name).join(', ');
  throw new CliError(
    EXIT.no,
    'CHANGE_DIFFERS',
    `nothing was approved, because this command would start a second change. The pending change of ${names} differs only in "me", which is another key for each operator, and the default of --requester and --executor. Read it with \`concordat operator change show ${first.id}\`, and run \`concordat operator change approve ${first.id}\`. Or let all operators name the clients, as party/name.`,
  );
}
