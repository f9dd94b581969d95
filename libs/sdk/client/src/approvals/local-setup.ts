import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { clientIdOf, readKeyFile, userKeyFile } from '@concordat/crypto';
import { DAY_MS, genesisFromJson, type SignatureScheme } from '@concordat/protocol';
import type { CommandOf } from '../actions/action-call';
import { hasCode, StateError } from '../state/state-error';
import type { CallOptions } from '../state/types';
import { connect } from '../swarm/connect';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import type { LocalSwarm } from '../contexts/local-swarm';
import { ensureDefaultKey } from './default-files';

const LIFE_DAYS = 7;

const schemeOf = (genesis: unknown): SignatureScheme => genesisFromJson(genesis).table.signatureScheme;

/** Returns the paths of a role's key and ticket store in a local swarm's directory. Creates the key if necessary. */
export function localIdentity(
  { folder, genesis }: Pick<LocalSwarm, 'folder' | 'genesis'>,
  role: 'functions' | 'mcp' | 'agent' | 'hook',
  remedy = 'run this program as the user who runs `concordat up`',
): { readonly keyFile: string; readonly storeFolder: string } {
  const keyFile = join(folder, 'approvals', role, 'key.json');
  ensureDefaultKey(keyFile, schemeOf(genesis), remedy);
  return { keyFile, storeFolder: join(folder, 'approvals', role, 'store') };
}

/**
 * Creates a policy in which the client of `tickets` requests and executes, and the user's default key approves. Resolves
 * with a message for the user. Resolves with undefined, and changes nothing, if an operator has already decided about
 * this kind or policy name, or if the operator's key is missing. Rejects if the user's key cannot be stored.
 */
export async function ensureLocalPolicy(
  { folder, genesis, servers }: LocalSwarm,
  tickets: SwarmTickets,
  kind: string,
  options: CallOptions = {},
  terms: { readonly receipt_ms?: number } = {},
): Promise<string | undefined> {
  const scheme = schemeOf(genesis);
  const approverFile = userKeyFile(process.env, scheme);
  const keyFile = join(folder, 'operator.json');
  if (tickets.id === undefined || !existsSync(keyFile)) return undefined;
  const policies = await tickets.policies(options);
  if (policies.some(({ name, kinds }) => name === kind || kinds.includes(kind))) return undefined;
  const remedy = 'set HOME or XDG_CONFIG_HOME to a writable directory';
  if (approverFile === undefined)
    throw new StateError(
      'NO_POLICY',
      `the policy ${kind} cannot be created, because there is no home directory for the key that approves its tickets: ${remedy}`,
    );
  ensureDefaultKey(approverFile, scheme, remedy);
  const approvers = [{ id: clientIdOf(readKeyFile(approverFile)), name: 'user' }];
  const parties = { requesters: [tickets.id], executors: [tickets.id], approvers };
  const operator = await connect({ servers, genesis, keyFile });
  try {
    await operator.tickets.setPolicy(
      { name: kind, kinds: [kind], ...parties, rule: 1, life_ms: LIFE_DAYS * DAY_MS, shrink_early: true, ...terms },
      options,
    );
  } finally {
    await operator.close();
  }
  return `created the policy ${kind} on the local swarm in ${folder}: your key ${approverFile} approves its tickets`;
}

/** The policy commands always sign as an operator, and have no flag for that. */
const operatorCommand = (words: string, command?: CommandOf): string =>
  command?.(words.split(' '), 'operator')?.replace(' --as-operator', '') ?? `concordat ${words}`;

/** Returns the command with which operators let the client `id` request and execute tickets of a kind. */
function policyCommand(kind: string, id: string, command?: CommandOf): string {
  const words = `ticket policy set ${kind} --requester ${id} --executor ${id} --approver APPROVER_ID --life ${LIFE_DAYS}d`;
  return operatorCommand(words, command);
}

/** `policy set` would reset the tiers and the budget. */
function listingCommand({ reason, params }: StateError, id: string, command?: CommandOf): string {
  if (reason !== 'not_requester' && reason !== 'not_executor') return 'concordat ticket policy set';
  return operatorCommand(
    `ticket policy update ${String(params?.['policy'])} --add-requester ${id} --add-executor ${id}`,
    command,
  );
}

/** Adds what operators must do to a `NO_POLICY` or `NOT_PERMITTED` error. Returns any other error unchanged. */
export function withPolicyAdvice(thrown: unknown, kind: string, id: string, command?: CommandOf): unknown {
  if (!hasCode(thrown, 'NO_POLICY') && !hasCode(thrown, 'NOT_PERMITTED')) return thrown;
  const { code, message, ticket, reason, params } = thrown as StateError;
  // The policy lists this client, and the key is in the way.
  if (reason === 'ticket_key_hidden' || reason === 'ticket_key_held') return thrown;
  const advice =
    code === 'NO_POLICY'
      ? `The swarm's operators must run \`${policyCommand(kind, id, command)}\`, with the client id of an approver in place of APPROVER_ID. If a policy exists that this client cannot see, they must add the client with "policy update" instead`
      : `The policy must list ${id} as a requester and an executor, and other clients as approvers: the swarm's operators change it with \`${listingCommand(thrown as StateError, id, command)}\``;
  return new StateError(code, `${message.replace(/\.$/, '')}. ${advice}`, {
    reason,
    params,
    ...(ticket && { ticket }),
  });
}
