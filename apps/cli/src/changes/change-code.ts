import { type OperatorChange } from '@concordat/shared-state';
import { type ClientNames } from '@concordat/shared-state/display-names';
import { type ExitCode, usageError } from '@concordat/tooling';
import { deployIn, deploymentFields, rollbackIn } from '../applications/app-text';
import { codeWarnings, printCode } from '../applications/code-text';
import { type Output } from '../output/output';

/** The callers or readers that the description of a change names. `concordat operator change show` also prints all ids. */
export const CLIENTS_SHOWN_MAX = 20;

/** Describes the code and terms of a change, if it deploys an application. `codeCommand` prints that code. */
export function codeFields(
  change: OperatorChange | undefined,
  names: ClientNames,
  codeCommand: string,
): (readonly [name: string, value: string])[] {
  if (change && rollbackIn(change)) return [['read the code', codeCommand]];
  const request = change && deployIn(change);
  if (request === undefined) return [];
  return [
    ...deploymentFields(request, names, CLIENTS_SHOWN_MAX),
    ['read the code', codeCommand],
    ...codeWarnings(request.code).map((warning) => ['warning', warning] as const),
  ];
}

/** Runs `concordat operator change show --code`. */
export function printCodeOf(change: OperatorChange | undefined, output: Output): ExitCode {
  const request = change && deployIn(change);
  if (request !== undefined) return printCode(request.code, output);
  throw usageError(
    'the change is not a pending deployment, so it has no code. `concordat app show NAME --code` prints deployed code.',
  );
}
