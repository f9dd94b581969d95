import {
  identitySecrets,
  restoreIdentities,
  SecretStore,
  storeSecrets,
  withoutOfflineKeys,
} from '@concordat/provisioning';
import { EXIT, readText, type ExitCode } from '@concordat/tooling';
import { type Command, InvalidArgumentError } from 'commander';
import { httpUrl } from '../../arguments/options';
import { type Session } from '../../session';

const LIST_BYTES_MAX = 64 * 1024 * 1024;

interface FromOptions {
  readonly from: string;
  readonly prefix: string;
  readonly only?: readonly string[];
}

interface PrintOptions extends FromOptions {
  readonly omitOfflineKeys?: boolean;
}

interface CreateOptions extends FromOptions {
  readonly api?: string;
  readonly serviceAccount?: string;
}

/**
 * Registers `concordat setup secrets`, which converts between the identities that `concordat setup provision` generates
 * and Kubernetes Secrets.
 */
export function registerSecrets(program: Command, session: Session): void {
  const secrets = program
    .command('secrets')
    .description(
      'Convert the identities that `concordat setup provision` generates into Kubernetes Secrets, and back.',
    );
  fromOptions(secrets.command('print'))
    .description(
      'Print the identities as Kubernetes Secrets, for `kubectl create -f -`. The output contains private keys.',
    )
    .option(
      '--omit-offline-keys',
      "omit the operator, the authority and the members' signing keys, for `kubectl replace -f -` in a running swarm",
    )
    .action(session.action((options: PrintOptions) => print(options, session)));
  fromOptions(secrets.command('create'))
    .description('Create the Secrets from a pod inside the Kubernetes cluster. Existing Secrets are never changed.')
    .option('--api <url>', "URL of the Kubernetes API (default: that of the pod's cluster)", httpUrl)
    .option('--service-account <dir>', 'directory that contains the files token, ca.crt and namespace')
    .action(session.action((options: CreateOptions) => create(options, session)));
  secrets
    .command('take')
    .description(
      'Restore the identity directories from the output of `kubectl get secret -l concordat/identities=PREFIX -o json`.',
    )
    .argument('<file>', 'file with the output of kubectl; - for standard input')
    .requiredOption('--out <dir>', 'directory to write the identities to')
    .action(
      session.action((file: string, { out }: { readonly out: string }) => {
        const { identities, written } = restoreIdentities(readText(file, 'list of Secrets', LIST_BYTES_MAX), out);
        const note = written === 0 ? '\nNothing changed: all files already exist.' : '';
        session.output.result({ out, identities }, () => `${out}: ${identities.join(', ')}${note}`);
        return EXIT.done;
      }),
    );
}

const fromOptions = (command: Command): Command =>
  command
    .requiredOption('--from <dir>', 'directory that `concordat setup provision` wrote')
    .requiredOption('--prefix <name>', 'name prefix; each Secret is named PREFIX-IDENTITY', prefixArgument)
    .option('--only <identity...>', 'include only these identities');

function prefixArgument(text: string): string {
  if (!/^[a-z0-9][a-z0-9-]{0,62}$/.test(text))
    throw new InvalidArgumentError('It must be 1 to 63 characters of a-z, 0-9 and -, and must not start with -.');
  return text;
}

function print({ from, prefix, only, omitOfflineKeys = false }: PrintOptions, { output }: Session): ExitCode {
  const secrets = identitySecrets(from, prefix, only);
  const list = { apiVersion: 'v1', kind: 'List', items: omitOfflineKeys ? withoutOfflineKeys(secrets) : secrets };
  output.result(list, () => JSON.stringify(list, undefined, 2));
  return EXIT.done;
}

async function create(options: CreateOptions, session: Session): Promise<ExitCode> {
  const { from, prefix, only, api, serviceAccount } = options;
  const store = SecretStore.open(session.env, {
    ...(api === undefined ? {} : { api }),
    ...(serviceAccount === undefined ? {} : { account: serviceAccount }),
  });
  const secrets = identitySecrets(from, prefix, only);
  const { created, different } = await storeSecrets(store, secrets);
  // The chart's job generates new identities in every upgrade, so this is no failure.
  if (different.length > 0)
    session.output.warning(
      `nothing was stored from ${from}: ${different.join(', ')} exist, and keep their other content.`,
    );
  session.output.result({ created, secrets: secrets.length }, () =>
    created.length === 0 ? 'all Secrets that the pods need already exist' : `created ${created.join(', ')}`,
  );
  return EXIT.done;
}
