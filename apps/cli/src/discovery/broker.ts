import { ControlClient } from '@concordat/local-swarm';
import { brokerAccess, brokerAddresses, BrokerFileError, type NatsBusOptions } from '@concordat/nats';
import { usageError } from '@concordat/tooling';
import { brokerFilesOf, type BrokerOptions } from '../arguments/broker-options';
import { type Session } from '../session';
import { type Target } from './target';

/**
 * Returns the URL of a swarm's broker with user name and password, which only the `up` process knows. Rejects with a
 * CliError on failure.
 */
export async function brokerUrlOf(target: Target): Promise<string> {
  const folder = target.readyFolder;
  if (folder === undefined) return target.address('broker');
  const control = await ControlClient.connect(folder);
  return control.detour({}).finally(() => control.close());
}

/**
 * Returns the broker's URL and credentials. The URL comes from the first of these sources that is available: `--nats`,
 * NATS_URL, the selected swarm. NATS_URL is ignored if the user selected a swarm by name. Rejects with a CliError if
 * the URL or a file is invalid.
 */
export async function brokerOf(
  options: BrokerOptions,
  session: Pick<Session, 'setting' | 'target'>,
): Promise<Pick<NatsBusOptions, 'url' | 'credentials' | 'tls'>> {
  const broker = brokerAddresses(options.nats ?? session.setting('NATS_URL') ?? (await brokerUrlOf(session.target)));
  if ('fault' in broker) throw usageError(`NATS_URL ${broker.fault}.`);
  return { url: broker.url, ...accessOf(options, session) };
}

/** Reads the broker's credential and TLS files. Throws a CliError if a file is unreadable or invalid. */
export function accessOf(
  options: BrokerOptions,
  session: Pick<Session, 'setting'>,
): Pick<NatsBusOptions, 'credentials' | 'tls'> {
  try {
    return brokerAccess(brokerFilesOf(options, session));
  } catch (thrown) {
    if (!(thrown instanceof BrokerFileError)) throw thrown;
    const names = {
      nkeyFile: '--nkey',
      caFile: '--nats-ca',
      certFile: 'NATS_TLS_CERT_FILE',
      keyFile: 'NATS_TLS_KEY_FILE',
    };
    throw usageError(`${names[thrown.file]} ${thrown.message}.`, { cause: thrown });
  }
}
