import { appPrefix } from '@concordat/shared-state';
import { EXIT, type ExitCode, renderFields, renderTable } from '@concordat/tooling';
import { sizeText } from '../arguments/size';
import { clientText, namesIn } from '../clients/shown-names';
import { type Session } from '../session';
import { type StateOptions, withRead } from '../state/connection';
import { check } from '../state/user-input';
import { deploymentFields } from './app-text';
import { printCode } from './code-text';

/** The options of `concordat app show`. */
export interface ShowOptions extends StateOptions {
  readonly code?: boolean;
}

/** Runs `concordat app list`. */
export async function list(options: StateOptions, session: Session): Promise<ExitCode> {
  const apps = await withRead(options, session, (swarm) => swarm.apps.list({ timeoutMs: options.timeoutMs }));
  const rows = apps.map((app) => [
    app.name,
    app.status,
    app.version,
    `${sizeText(app.used_bytes)} of ${sizeText(app.quota_bytes)}`,
  ]);
  session.output.result({ apps }, () =>
    rows.length === 0 ? 'no applications' : renderTable(['application', 'status', 'version', 'data'], rows),
  );
  return EXIT.done;
}

/** Runs `concordat app show`. */
export function show(name: string, options: ShowOptions, session: Session): Promise<ExitCode> {
  check({ op: 'get_app', app: name });
  const { output } = session;
  return withRead(options, session, async (swarm) => {
    const found = await swarm.apps.get(name, { timeoutMs: options.timeoutMs });
    const app = { ...found, sandbox: found.sandbox ?? 1 };
    if (options.code === true) return printCode(app.code, output);
    const names = await namesIn(swarm, [app.callers, app.readers, app.pause], output);
    output.result({ ...app, code: undefined }, () =>
      renderFields([
        ['application', name],
        ['version', app.version],
        ['status', app.status],
        ['paused', app.pause && `since revision ${app.pause.revision}, by ${clientText(app.pause.by, names)}`],
        ['previous version', app.previous && `${app.previous.version}, with the code ${app.previous.sha256}`],
        ['calls', app.calls],
        ['queries', app.queries],
        ...deploymentFields(app, names),
        ['data', `${sizeText(app.used_bytes)} under ${appPrefix(name)}`],
        [
          'idempotency keys',
          app.idempotency === undefined
            ? 'none'
            : `${sizeText(app.idempotency.used_bytes)} of ${sizeText(app.idempotency.quota_bytes)}`,
        ],
      ]),
    );
    return EXIT.done;
  });
}
