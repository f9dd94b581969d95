import type { OperatorChange, PlainOperation, StateChange } from '@concordat/shared-state';
import type { PendingChange } from './answers';
import { listed } from './format';

const TITLES = new Map(
  Object.entries({
    join: 'Add a member',
    leave: 'Remove a member',
    rotate: "Replace a member's key",
    isolate: 'Isolate a member',
    release: "End a member's isolation",
    reputation: "Change a member's reputation",
    upgrade: "Record a member's protocol",
    operators: 'Change the operators or their threshold',
    appoint: 'Appoint a guard',
    dismiss: 'Dismiss a guard',
    together: 'Make several changes of the member table at once',
    state: 'Change the shared state',
    override: 'Override the orchestrator',
  } satisfies Record<OperatorChange['kind'], string>),
);

const REQUEST_TITLES = new Map(
  Object.entries({
    revoke_client: 'Revoke a client',
    replace_client_key: "Replace a client's key: the new key gets all its rights",
    free_client: 'Remove what a revoked client holds',
    set_share: 'Change a share of the shared state',
    set_access: 'Change the rules for clients',
    deploy_app: 'Deploy or upgrade an application',
    remove_app: 'Remove an application and its data',
    rollback_app: "Deploy an application's previous version",
    pause_app: 'Pause an application',
    resume_app: 'Resume an application',
    restore_app: "Replace an application's data with an export",
  } satisfies Record<Exclude<StateChange['request']['op'], PlainOperation>, string>),
);

/** Returns the heading of a change, also of an unknown one. It contains no text that the change's author chose. */
export const changeTitle = ({
  kind,
  request,
}: {
  readonly kind: string;
  readonly request?: { readonly op: string };
}): string => REQUEST_TITLES.get(request?.op ?? '') ?? TITLES.get(kind) ?? 'Change';

/** Says how many of the swarm's operators must approve a change. */
export function thresholdText(threshold: number, operators: number): string {
  if (operators === 0) return 'This swarm has no operators.';
  if (operators === 1) return 'The threshold is 1: the only operator acts alone.';
  return threshold === 1
    ? `The threshold is 1: each of the ${operators} operators can act alone.`
    : `A change needs the approval of ${threshold} of the ${operators} operators.`;
}

/** Says whose approval a change still needs. Operators and members are never counted together. */
export function missingText({
  threshold,
  approvals,
  missing,
}: Pick<PendingChange, 'threshold' | 'approvals' | 'missing'>): string {
  const namesOf = (wanted: string): string[] => missing.filter(({ role }) => role === wanted).map(({ name }) => name);
  const operators = namesOf('operator');
  const members = namesOf('member');
  const needed = threshold - approvals.filter(({ role }) => role === 'operator').length;
  const ofOperators = `${needed < operators.length ? `${needed} of ` : ''}${listed(operators, Infinity)}`;
  const ofMembers = `a quorum of members (missing: ${listed(members, Infinity)})`;
  if (members.length === 0) return ofOperators;
  return operators.length === 0 ? ofMembers : `${ofOperators}, or ${ofMembers}`;
}
