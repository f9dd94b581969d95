import type { StateError } from '@concordat/client';
import { cellText, type CliError } from '@concordat/tooling';

/** Returns the thrown code and the position of an application's error, if it has any. The fields are those of REST. */
export function appErrorDetails({ appCode, line, column, appStack }: StateError): CliError['details'] {
  const frames = appStack?.split('\n') ?? [];
  const lines = appCode === undefined ? frames : [`code: ${appCode}`, ...frames];
  if (lines.length === 0 && line === undefined) return undefined;
  return { fields: { app_code: appCode, line, column, stack: appStack }, lines: lines.map(cellText) };
}
