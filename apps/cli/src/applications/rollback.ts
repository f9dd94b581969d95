import { type Outcomes } from '@concordat/shared-state';
import { EXIT, type ExitCode, renderFields } from '@concordat/tooling';
import { type Applied, approveChange, withApprover } from '../changes/approve-change';
import { type Session } from '../session';
import { type OfflineOptions } from '../state/connection';
import { check } from '../state/user-input';
import { statusNote } from './app-text';
import { functionChanges, functionFields } from './function-changes';

/** Runs `concordat app rollback`. It approves exactly the version that it has printed. */
export async function rollback(name: string, options: OfflineOptions, session: Session): Promise<ExitCode> {
  check({ op: 'get_app', app: name });
  const { output } = session;
  const { timeoutMs } = options;
  const [current, previous] = await withApprover(
    options,
    session,
    async ({ apps }) =>
      [await apps.get(name, { timeoutMs }), await apps.get(name, { timeoutMs, previous: true })] as const,
  );
  const { version, sha256, sandbox = 1 } = previous;
  const functions = functionChanges(current, previous);
  output.event(
    { event: 'functions', ...functions },
    renderFields([['sha256', sha256], ['sandbox', sandbox], ...functionFields(functions)]),
  );
  const request = { op: 'rollback_app', app: name, version, sha256 } as const;
  const { app } = (await approveChange({ kind: 'state', request }, options, session)) as Applied &
    Outcomes['rollback_app'];
  output.result(
    { ...app, functions },
    () =>
      `Rolled back ${name}: version ${app.version} has the code of version ${version}. The data and the terms are unchanged.${statusNote(app)}`,
  );
  return EXIT.done;
}
