import type { NamedKey } from '@concordat/protocol';
import type {
  AppliedChange,
  OperatorChange,
  PendingChange,
  PlainOperation,
  SetShare,
  StateChange,
} from '@concordat/shared-state';
import { cellText, inSignedOrder, renderFields, shortened } from '@concordat/tooling';
import type { ClientNames } from '@concordat/shared-state/display-names';
import { deployIn } from '../applications/app-text';
import { clientText } from '../clients/shown-names';
import { codeFields } from './change-code';

const SUMMARY_LENGTH_MAX = 60;
/** The latest time that a Date can represent. */
const DATE_MS_MAX = 8.64e15;

export const timeText = (ms: number): string => new Date(Math.min(ms, DATE_MS_MAX)).toISOString();

const shareText = ({ op: _, party, ...limits }: SetShare): string =>
  `set the share of ${party}: ${Object.entries(limits)
    .map(([name, max]) => `${name} ${max ?? 'as by default'}`)
    .join(', ')}`;

function requestSummary(request: StateChange['request'], names: ClientNames): string {
  const { op, id, closed, default_shares: defaults, name, key, prefix, ticket, lease, scope, app, sha256 } = request;
  // A deployment has a hash only in the audit log.
  const hash = sha256 === undefined ? '' : ` with the code ${cellText(sha256)}`;
  if (op === 'deploy_app') return `deploy the application ${cellText(app)}${hash}`;
  if (op === 'remove_app') return `remove the application ${cellText(app)}, and permanently delete its data`;
  if (op === 'rollback_app')
    return `roll the application ${cellText(app)} back to version ${cellText(request['version'])}${hash}`;
  if (op === 'pause_app') return `pause the calls of the application ${cellText(app)}`;
  if (op === 'resume_app') return `resume the calls of the application ${cellText(app)}`;
  if (op === 'restore_app')
    return `replace all data of the application ${cellText(app)} with ${cellText(request['keys'])} keys that have the digest ${cellText(request['digest'])}`;
  if (op === 'revoke_client') return `revoke the client ${clientText(String(id), names)} permanently`;
  if (op === 'replace_client_key')
    return `replace the key of ${clientText(String(id), names)} by the key ${cellText(key)}`;
  if (op === 'free_client')
    return `remove the ${request['delete_shared'] === false ? 'private' : 'private and shared'} keys, leases and unstarted tickets of ${clientText(String(id), names)}`;
  if (op === 'finish' && request['early'] === true)
    return `settle ticket ${cellText(ticket)} before its receipt expires`;
  if (op === 'set_share') return shareText(request as SetShare);
  if (op === 'set_access')
    return [
      ...(closed === undefined
        ? []
        : [`${closed === true ? 'close' : 'open'} the swarm to keys that no party admitted`]),
      ...(defaults === undefined ? [] : [`turn the default shares ${defaults === true ? 'on' : 'off'}`]),
      ...('owners_by_party' in request
        ? [`turn ownership by party ${request['owners_by_party'] === true ? 'on' : 'off'} for callers without a key`]
        : []),
    ].join(', ');
  // The compiler rejects a new operation here. At run time, a newer member may still send one.
  op satisfies PlainOperation;
  if (scope === 'agent') return `${op} ${clientText(String(name), names)}`;
  const item = name ?? key ?? prefix ?? ticket ?? lease ?? scope;
  return item === undefined ? op : `${op} ${shortened(cellText(item), SUMMARY_LENGTH_MAX)}`;
}

/** Describes a change in one line. `operators` supplies the names of removed keys. */
export function summaryOf(change: OperatorChange, operators: readonly NamedKey[], names: ClientNames = {}): string {
  switch (change.kind) {
    case 'together':
      return change.changes.map((step) => summaryOf(step, operators)).join(', ');
    case 'operators':
      return [
        ...(change.remove ?? []).map(
          (key) => `remove operator ${operators.find((each) => each.key === key)?.name ?? key}`,
        ),
        ...(change.add ?? []).map(({ name }) => `add operator ${name}`),
        ...(change.threshold === undefined ? [] : [`set the threshold to ${change.threshold}`]),
      ].join(', ');
    case 'state':
      return requestSummary(change.request, names);
    case 'override':
      return `override ${shortened(cellText(change.command), SUMMARY_LENGTH_MAX)}`;
    default:
      return `${change.kind} ${change.node_id}${'f' in change ? ` and set f to ${change.f}` : ''}`;
  }
}

/** Returns every field of a change except its code. Escapes the characters that could hide or reorder text. */
export function fullText(change: OperatorChange): string {
  const deployed = deployIn(change);
  const shown = deployed === undefined ? change : { ...change, request: { ...deployed, code: 'omitted: use --code' } };
  return inSignedOrder(JSON.stringify(shown, null, 2));
}

/** The facts from the current state that explain a pending change. */
export interface ChangeDetails {
  readonly names: ClientNames;
  /** One phrase for each effect that the summary omits. */
  readonly effects: readonly string[];
  readonly warnings?: readonly string[];
  /** The lines that compare the functions of an application's versions. */
  readonly fields?: readonly (readonly [name: string, value: string])[];
}

/** Describes a pending change and its approvals. */
export const pendingText = (
  { id, change, threshold, approvals, missing }: PendingChange,
  operators: readonly NamedKey[],
  { names, effects, warnings = [], fields = [] }: ChangeDetails,
  codeCommand: string,
): string =>
  renderFields([
    ['change', id],
    ['summary', summaryOf(change, operators, names)],
    ...codeFields(change, names, codeCommand),
    ...fields,
    ...effects.map((effect) => ['effect', effect] as const),
    ...warnings.map((warning) => ['warning', warning] as const),
    ['operators needed', threshold],
    ...approvals.map(
      ({ name, role, expires_at: at }) => ['approved by', `${role} ${name}, expires ${timeText(at)}`] as const,
    ),
    ['missing', missing.map(({ name, role }) => (role === 'member' ? `member ${name}` : name))],
  ]);

export const appliedText = ({ id, time, role, approvers }: AppliedChange): string =>
  `change ${id} was applied at ${timeText(time)}, approved by the ${role}s ${approvers.join(', ')}`;
