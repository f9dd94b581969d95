import { GUARDS } from '@concordat/local-swarm';
import { monitoringText, routeAddress, userText } from './broker-config';
import { type BrokerRole } from './identities';

const ROLES: readonly BrokerRole[] = ['member', ...GUARDS, 'operator', 'client'];
const SUBJECTS = String.raw`\{ allow: \[[^\]]*\] \}`;
/** A user as `userText` of every release writes it. */
const GENERATED_USER = new RegExp(
  String.raw`^ {6}# ([\w-]+): (${ROLES.join('|')})\s+\{\s+nkey: (U[A-Z2-7]{55})\s+permissions \{\s+publish ${SUBJECTS}\s+subscribe ${SUBJECTS}\s+\}\s+\}`,
  'gm',
);

const GENERATED_MONITORING = /^http: "(?:0\.0\.0\.0|127\.0\.0\.1):8222"/m;

interface UpdatedConfig {
  readonly text: string;
  readonly users: readonly string[];
  /** The permissions that users have lost, as `NAME "SUBJECT"`. */
  readonly removed: readonly string[];
}

/** Adds the line that release 0.4.0 and earlier omit, unless an administrator has changed the server's route. */
function withAdvertisedRoute(config: string): string {
  const address = routeAddress(/^server_name: "(.+)"/m.exec(config)?.[1] ?? '');
  if (/^\s*(cluster_)?advertise\b/m.test(config) || !config.includes(`"nats-route://${address}"`)) return config;
  return config.replace(/^ {2}listen: "0\.0\.0\.0:6222"$/m, (line) => `${line}\n  advertise: "${address}"`);
}

/**
 * Gives the generated users in a broker configuration the permissions that their roles have in this release, and
 * the monitoring port its address. It needs no key, and keeps all other text, such as users that an administrator has added.
 */
export function updatePermissions(config: string, isInKubernetes = false): UpdatedConfig {
  const users: string[] = [];
  const removed: string[] = [];
  const domain = /^ {2}domain: "([\w-]+)"/m.exec(config)?.[1];
  const text = config.replace(GENERATED_USER, (user: string, name: string, role: BrokerRole, nkey: string) => {
    const swarm = /"bft\.([\w-]+)\.api\.>"/.exec(user)?.[1];
    if (swarm === undefined) return user;
    users.push(name);
    const updated = userText(swarm, { name, role, nkey }, domain);
    for (const [subject] of user.matchAll(/"[^"]+"/g))
      if (!updated.includes(subject)) removed.push(`${name} ${subject}`);
    return updated;
  });
  if (users.length === 0) return { text, users, removed };
  return {
    text: withAdvertisedRoute(text).replace(GENERATED_MONITORING, monitoringText(isInKubernetes)),
    users,
    removed,
  };
}
