import { type Resource, SHARE_NAMES } from '@concordat/shared-state';
import { type Command, Option } from 'commander';
import { size } from '../../arguments/size';
import type * as Access from '../../clients/access-rules';
import { type Session } from '../../session';
import { keyOption, type OfflineOptions, operatorOptions } from '../../state/connection';
import { count } from '../../state/user-input';

/** These commands need the table renderer, which `state get` and `state put` do not load. */
const loadAccess = (): Promise<typeof Access> => import('../../clients/access-rules');

const RESOURCES: Readonly<Record<Resource, string>> = {
  bytes: 'bytes, such as 1GiB',
  keys: 'keys',
  leases: 'leases',
  tickets: 'open tickets',
  records: 'records in the client table',
  clients: 'admitted clients',
};

const limitOf =
  (name: Resource) =>
  (text: string): number | 'default' =>
    text === 'default' ? text : (name === 'bytes' ? size : count)(text);

/** Registers `concordat client quota`, `close` and `open`. */
export function registerStateAccess(client: Command, session: Session): void {
  const quota = client
    .command('quota')
    .description("Show each party's share of the shared state, or change a share. A change requires an operator's key.")
    .argument('[party]', "node id of the party's member")
    .option('--pool', 'select the share of the keys that no party admitted');
  for (const name of SHARE_NAMES)
    quota.option(`--${name} <n>`, `maximum number of ${RESOURCES[name]}, or "default"`, limitOf(name));
  quota.addOption(
    new Option('--defaults <on|off>', 'whether the shares that are not set have default limits').choices(['on', 'off']),
  );
  quota.addOption(
    new Option(
      '--owners-by-party <on|off>',
      "whether a caller without a key owns only the leases, locks and tickets of its own member's callers",
    ).choices(['on', 'off']),
  );
  operatorOptions(keyOption(quota)).action(
    session.action(async (party: string | undefined, options: Access.QuotaOptions) =>
      (await loadAccess()).quota(party, options, session),
    ),
  );
  operatorOptions(client.command('close').option('--dry-run', 'only list those keys'))
    .description(
      "Refuse all keys that no party admitted, and list those that policies, namespaces and applications name. Requires an operator's key.",
    )
    .action(session.action(async (options: Access.CloseOptions) => (await loadAccess()).close(options, session)));
  operatorOptions(client.command('open'))
    .description("Accept keys that no party admitted. Revoked keys stay refused. Requires an operator's key.")
    .action(
      session.action(async (options: OfflineOptions) =>
        (await loadAccess()).setRules({ closed: false }, options, session),
      ),
    );
}
