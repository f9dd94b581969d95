import { type CallOptions } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import {
  type AppDetails,
  defaultSandbox,
  type DeployApp,
  failureMessage,
  isFailure,
  type OperatorChange,
  type RollbackApp,
  type SandboxVersion,
} from '@concordat/shared-state';
import { cellText, CliError, EXIT } from '@concordat/tooling';
import { deployIn, rollbackIn } from '../applications/app-text';
import { existingApp } from '../applications/deployed';
import {
  functionChanges,
  type FunctionChanges,
  functionFields,
  functionNames,
  type Functions,
} from '../applications/function-changes';

/** What a change does to an application's functions, as data and as lines of text. */
export interface CodeReview {
  readonly functions?: FunctionChanges | { readonly exported: readonly string[] };
  /** Also appears in `fields`. */
  readonly warning?: string;
  readonly fields: readonly (readonly [name: string, value: string])[];
}

const OUTDATED = 'the version that this rollback names is not the previous version, so the rollback would fail.';

const warning = (text: string): CodeReview => ({ warning: text, fields: [['warning', text]] });

const RESTORE_REVIEW = warning(
  'the change does not contain the data. After the last approval, the application runs nothing until somebody sends the file with `concordat app restore NAME FILE`. To approve a file that you have reviewed, use that command.',
);

const withoutCode = (change: OperatorChange | undefined): CodeReview =>
  change?.kind === 'state' && change.request.op === 'restore_app' ? RESTORE_REVIEW : { fields: [] };

function compared(before: Functions | undefined, after: Functions): CodeReview {
  const functions = functionChanges(before, after);
  return { functions, fields: functionFields(functions) };
}

/** Evaluates the signed code on this machine, so the author of a change cannot misstate its functions. */
async function evaluated(
  { code }: DeployApp,
  sandbox: SandboxVersion,
  describe: (functions: Functions) => CodeReview,
): Promise<CodeReview> {
  const outcome = (await import('../applications/module-file')).inspect(code, sandbox);
  return isFailure(outcome)
    ? warning(`the code does not load: ${cellText(failureMessage(outcome))}`)
    : describe(outcome);
}

async function versionsOf(
  swarm: StateClient,
  { app, version, sha256 }: RollbackApp,
  limits: CallOptions,
): Promise<{ readonly current: AppDetails; readonly previous: AppDetails } | undefined> {
  const current = await existingApp(swarm, app, limits);
  if (current?.previous === undefined) return undefined;
  const previous = await swarm.apps.get(app, { ...limits, previous: true });
  return previous.version === version && previous.sha256 === sha256 ? { current, previous } : undefined;
}

/** Reads the code that a rollback deploys. */
export async function codeOfRollback(swarm: StateClient, request: RollbackApp, limits: CallOptions): Promise<string> {
  const versions = await versionsOf(swarm, request, limits);
  if (versions === undefined) throw new CliError(EXIT.no, 'CONFLICT', OUTDATED);
  return versions.previous.code;
}

/** Compares the functions of a deployment or a rollback with those that are deployed. */
export async function reviewCode(swarm: StateClient, change: OperatorChange, limits: CallOptions): Promise<CodeReview> {
  const deployment = deployIn(change);
  if (deployment !== undefined) {
    const before = await existingApp(swarm, deployment.app, limits);
    const sandbox = deployment.sandbox ?? defaultSandbox(before, true);
    return evaluated(deployment, sandbox, (after) => compared(before, after));
  }
  const rollback = rollbackIn(change);
  if (rollback === undefined) return withoutCode(change);
  const versions = await versionsOf(swarm, rollback, limits);
  if (versions === undefined) return warning(OUTDATED);
  const review = compared(versions.current, versions.previous);
  return { ...review, fields: [['sandbox', String(versions.previous.sandbox ?? 1)], ...review.fields] };
}

/** Lists the functions of a deployment without a connection. The deployed functions and sandbox are then unknown. */
export async function reviewCodeOffline(change: OperatorChange | undefined): Promise<CodeReview> {
  const deployment = change && deployIn(change);
  if (deployment === undefined) return withoutCode(change);
  const listed = (functions: Functions): CodeReview => {
    const exported = functionNames(functions);
    return { functions: { exported }, fields: [['functions', `${exported.join(', ')}; all others are removed`]] };
  };
  const older = await evaluated(deployment, deployment.sandbox ?? 1, listed);
  const newer = await evaluated(deployment, deployment.sandbox ?? 2, listed);
  if (String(older.fields) === String(newer.fields)) return newer;
  return warning('the functions depend on the version of the sandbox, which this change does not name.');
}
