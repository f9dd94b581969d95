import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { type CommandOf } from '@concordat/client/internal';
import { commandLine } from '@concordat/tooling';
import { brokerFilesOf } from '../arguments/broker-options';
import { type Session } from '../session';
import { KEY_SETTING } from './client-key';
import { type StateOptions } from './connection';

/** Returns an option with its value, or nothing if it has no value. */
export const flag = (name: string, value: string | undefined): string[] => (value === undefined ? [] : [name, value]);

/** Removes passwords and tokens from a list of addresses, because messages reach logs and models. */
const withoutCredentials = (urls: string): string =>
  urls.replace(/(^|,)(\s*\w+:\/\/)?(?:(?!,\s*\w+:\/\/).)*@/g, '$1$2');

/** Returns the options that select the same swarm and servers as `reachOf`, in any directory and environment. */
export function swarmOptions(options: StateOptions, session: Session): string[] {
  const { context } = session.target;
  const swarm = context === undefined ? ['--genesis', resolve(options.genesis)] : ['--context', context.file];
  const server = options.server ?? session.setting('CONCORDAT_URL');
  const broker = options.nats ?? (server === undefined ? session.setting('NATS_URL') : undefined);
  if (broker === undefined) return [...swarm, ...flag('--server', server && withoutCredentials(server))];
  const { nkeyFile, caFile } = brokerFilesOf(options, session);
  const address = withoutCredentials(broker);
  // The flag would override the variable, which has the credentials.
  const needsVariable = options.nats === undefined && address !== broker;
  return [
    ...swarm,
    ...flag('--nats', needsVariable ? undefined : address),
    ...flag('--nkey', nkeyFile && resolve(nkeyFile)),
    ...flag('--nats-ca', caFile && resolve(caFile)),
  ];
}

/** Returns a function that formats commands for this command's swarm. Without `keyFile`, they use the default key. */
export const sameSwarmCommand =
  (options: StateOptions, session: Session, keyFile = options.key ?? session.setting(KEY_SETTING)): CommandOf =>
  (words, signer) => {
    const line = (...signing: string[]): string => commandLine(...words, ...signing, ...swarmOptions(options, session));
    const { operatorKey } = options;
    const { context } = session.target;
    // Operators use their own context, because that of an admitted client has neither their key nor their role.
    if (signer === 'operator' && context?.members?.length && (operatorKey ?? context.operatorKey) === undefined)
      return commandLine(...words, '--as-operator');
    if (signer === 'operator')
      return line('--as-operator', ...flag('--operator-key', operatorKey && resolve(operatorKey)));
    if (keyFile === undefined) return line();
    // Another process cannot read a key that came from a pipe.
    return statSync(keyFile, { throwIfNoEntry: false })?.isFile() === true
      ? line('--key', resolve(keyFile))
      : undefined;
  };
