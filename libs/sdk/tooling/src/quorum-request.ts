import { changeRequest } from '@concordat/client';
import { CHANGE_CALLS } from '@concordat/client/internal';
import { highestNonceIn } from '@concordat/consensus';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { approve, isRefusal, parseOperation, swarmId } from '@concordat/protocol';
import { type CheckedChange, sendChecked } from './checked-change';
import { CliError, usageError } from './errors';
import { readGenesisFile } from './genesis-file';
import { type ChangeState } from './http-api';
import { readMemberKey } from './member-keys';

/** The keys that sign a system request, and how long to wait for its change. */
export interface QuorumSettings {
  /** The path of the genesis file. */
  readonly genesis: string;
  /** The paths of the keys of a quorum of members. */
  readonly memberKey: readonly string[];
  /** True to wait until the change takes effect, and false to wait only for the decision. */
  readonly wait: boolean;
  readonly timeoutMs: number;
  readonly nonceAbove?: number;
}

/** Signs a change with the keys of a quorum of members, and sends it as one system request. Rejects with a CliError. */
export async function requestAsQuorum(checked: CheckedChange, settings: QuorumSettings): Promise<ChangeState> {
  const { wait, timeoutMs, nonceAbove = 0 } = settings;
  const genesis = readGenesisFile(settings.genesis);
  const id = swarmId(nativeHash, genesis);
  // The nonce is the current time in milliseconds, so it increases across all callers without any stored state.
  const operation = parseOperation({ ...checked.change, nonce: Math.max(Date.now(), nonceAbove + 1) });
  if (isRefusal(operation)) throw usageError(`${operation.refused.replace(/^operation\./, '')}.`);
  const approvals = settings.memberKey
    .map(readMemberKey)
    .map(({ scheme, publicKey, privateKey }) =>
      approve(id, operation, publicKey, (bytes) => signatureSuite(scheme).sign(privateKey, bytes)),
    );
  const { body, headers } = changeRequest(operation, approvals);
  const request = {
    ...body,
    node_id: operation.node_id,
    wait: wait ? 'epoch' : 'decision',
    timeout_ms: timeoutMs,
    ...(checked.force && { force: true }),
  } as const;
  try {
    return await sendChecked(checked, (api) => api.call(CHANGE_CALLS[operation.kind], request, { headers }));
  } catch (refusal) {
    const highest = refusal instanceof CliError ? highestNonceIn(refusal.message) : undefined;
    if (highest === undefined) throw refusal;
    // There is no automatic retry. A Byzantine member could report a nonce far in the future, keep the change that is
    // signed with it, and submit that change after later changes.
    const { exitCode, code, message } = refusal as CliError;
    const help = `if ${genesis.table.f + 1} members report that nonce, retry with --nonce-above ${highest}`;
    throw new CliError(
      exitCode,
      code,
      `${message}. An earlier change may have taken its nonce from a clock that was ahead: ${help}.`,
    );
  }
}
