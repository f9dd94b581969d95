import {
  APP_BOUNDS,
  type AppClients,
  type AppSummary,
  type DeployApp,
  type OperatorChange,
  type RollbackApp,
} from '@concordat/shared-state';
import { type ClientNames } from '@concordat/shared-state/display-names';
import { cellText, sha256 } from '@concordat/tooling';
import { sizeText } from '../arguments/size';
import { clientTexts } from '../clients/shown-names';

/** The code of an application, and the terms under which it runs. */
export type Deployment = Omit<DeployApp, 'op' | 'app'>;

/** Returns the request of a change that deploys an application. */
export const deployIn = (change: OperatorChange): DeployApp | undefined =>
  change.kind === 'state' && change.request.op === 'deploy_app' ? (change.request as unknown as DeployApp) : undefined;

/** Returns the request of a change that rolls an application back. */
export const rollbackIn = (change: OperatorChange): RollbackApp | undefined =>
  change.kind === 'state' && change.request.op === 'rollback_app'
    ? (change.request as unknown as RollbackApp)
    : undefined;

/** Returns a sentence to append to a command's result if the application does not run calls. */
export function statusNote({ status }: AppSummary): string {
  if (status === 'restoring') return ' It runs nothing until `concordat app restore` is complete.';
  return status === 'paused' ? ' Its calls are paused until `concordat app resume`.' : '';
}

/** Describes a deployment for its reviewer. The hash is computed here, from the code that the reviewer signs. */
export function deploymentFields(
  {
    code,
    callers,
    readers = [],
    quota_bytes: quotaBytes = APP_BOUNDS.defaultQuotaBytes,
    sandbox,
    lone_pause: lonePause,
  }: Deployment,
  names: ClientNames,
  clientsMax = Infinity,
): (readonly [name: string, value: string])[] {
  const listed = (clients: AppClients): string => {
    if (clients === 'anybody') return clients;
    const more = clients.length > clientsMax ? `, and ${clients.length - clientsMax} more` : '';
    return cellText(clientTexts(clients, names).sort().slice(0, clientsMax)) + more;
  };
  return [
    ['sha256', sha256(code)],
    ['code size', sizeText(Buffer.byteLength(code))],
    ['callers', listed(callers)],
    ['restricted readers', listed(readers)],
    ['quota', sizeText(quotaBytes)],
    ['a pause needs', lonePause === true ? 'one operator' : "the operators' threshold"],
    ['sandbox', String(sandbox ?? 'unchanged, or the newest for a new application')],
  ];
}
