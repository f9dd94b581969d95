import { DEPLOY_REQUEST_BYTES_MAX } from '@concordat/protocol';
import { APP_BOUNDS, type AppClients, defaultSandbox, type SandboxVersion } from '@concordat/shared-state';
import { CliError, EXIT, type ExitCode, readGenesisFile, renderFields, usageError } from '@concordat/tooling';
import { withApprover } from '../changes/approve-change';
import { CLIENT_FORMS, ClientArguments, isFile } from '../clients/client-arguments';
import { namesIn } from '../clients/shown-names';
import { type Session } from '../session';
import { type OfflineOptions, withWrite } from '../state/connection';
import { check } from '../state/user-input';
import { type Deployment, deploymentFields, statusNote } from './app-text';
import { changedParts, existingApp, finishRemoval, sortedClients } from './deployed';
import { functionChanges, functionFields } from './function-changes';
import { checkModule, readModule } from './module-file';

/** The options of `concordat app deploy`. */
export interface DeployOptions extends OfflineOptions {
  readonly callers?: readonly string[];
  readonly readers?: readonly string[];
  readonly quota?: number;
  readonly lonePause?: boolean;
  readonly sandbox?: SandboxVersion;
}

/** The room for the name, the envelope and the signature of an approval, also with RSA keys. */
const APPROVAL_BYTES = 2048;

async function clientsOf(values: readonly string[], flag: string, clients: ClientArguments): Promise<AppClients> {
  const texts = values.flatMap((value) => (isFile(value) ? value : value.split(',').map((text) => text.trim())));
  const word = texts.find((text) => text === 'anybody' || text === 'none');
  if (word === undefined) return clients.ids(texts, flag, 'grant');
  if (texts.length > 1) throw usageError(`${flag} ${word} cannot be combined with other clients.`);
  return word === 'anybody' ? word : [];
}

function firstCallers(name: string, { target, output }: Session): AppClients {
  if (target.readyFolder === undefined)
    throw usageError(
      `specify which clients may call the new application ${name}: pass --callers anybody, or a list such as --callers acme/agent,me. A client is ${CLIENT_FORMS}.`,
    );
  const message = `Anybody may call ${name}, which is the default on a local swarm. --callers restricts that.`;
  output.event({ event: 'default_callers', message }, message);
  return 'anybody';
}

/** Without this check, operators could sign a file that the swarm can never accept. */
function checkRequestSize(deployment: Deployment, genesisFile: string): void {
  const bytesMax = Math.min(DEPLOY_REQUEST_BYTES_MAX, readGenesisFile(genesisFile).table.batchBytesMax);
  const bytes = Buffer.byteLength(JSON.stringify(deployment)) + APPROVAL_BYTES;
  if (bytes > bytesMax)
    throw usageError(
      `the deployment needs ${bytes} bytes as a signed request, but this swarm accepts at most ${bytesMax}: shorten or minify the module.`,
    );
}

/** Runs `concordat app deploy`. */
export async function deploy(name: string, file: string, options: DeployOptions, session: Session): Promise<ExitCode> {
  check({ op: 'get_app', app: name });
  const { output } = session;
  const limits = { timeoutMs: options.timeoutMs };
  const code = await readModule(file);
  const clients = new ClientArguments(options, session, 'operator');
  const givenCallers = options.callers && (await clientsOf(options.callers, '--callers', clients));
  const givenReaders = options.readers && (await clientsOf(options.readers, '--readers', clients));
  const { before, names } = await withApprover(options, session, async (swarm) => {
    const app = await existingApp(swarm, name, limits);
    if (app === undefined) await finishRemoval(swarm, name, limits);
    return {
      before: app,
      names: await namesIn(swarm, [app, givenCallers, givenReaders], output),
    };
  });
  const sandbox = options.sandbox ?? defaultSandbox(before, true);
  const functions = functionChanges(before, checkModule(file, code, sandbox));
  const callers = sortedClients(givenCallers ?? before?.callers ?? firstCallers(name, session));
  const readers = sortedClients(givenReaders ?? before?.readers ?? []);
  const quotaBytes = options.quota ?? before?.quota_bytes ?? APP_BOUNDS.defaultQuotaBytes;
  const lonePause = options.lonePause ?? before?.lone_pause ?? false;
  const deployment = { code, callers, readers, quota_bytes: quotaBytes, lone_pause: lonePause, sandbox };
  const terms = { callers, readers, quotaBytes, lonePause, sandbox };
  const fields = renderFields([...deploymentFields(deployment, names), ...functionFields(functions)]);
  const isUnchanged = before !== undefined && changedParts(before, deployment).length === 0;
  if (isUnchanged && options.out !== undefined)
    throw new CliError(EXIT.no, 'UNCHANGED', `${name} already has this code and these terms, so no file was written.`);
  if (!isUnchanged) checkRequestSize(deployment, options.genesis);
  const app = isUnchanged
    ? before
    : await withWrite(
        options,
        session,
        ({ apps }) => apps.deploy(name, code, { ...terms, ...limits }),
        'operator',
      ).catch((thrown: unknown) => {
        // A change that is pending or in a file has no result that could list the functions.
        if (thrown instanceof CliError && ['APPROVALS_PENDING', 'WRITTEN'].includes(thrown.code))
          output.event({ event: 'functions', ...functions }, renderFields(functionFields(functions)));
        throw thrown;
      });
  const { version, sha256 } = app;
  const headline = isUnchanged
    ? `Nothing changed: version ${version} of ${name} has this code and these terms.`
    : `Deployed version ${version} of ${name}.`;
  output.result(
    {
      name,
      version,
      changed: !isUnchanged,
      sha256,
      callers,
      readers,
      quota_bytes: quotaBytes,
      sandbox,
      lone_pause: lonePause,
      functions,
    },
    () => `${headline}${statusNote(app)}\n${fields}`,
  );
  return EXIT.done;
}
