import { patch, test } from './build.mjs';

const CHOICE = 'cli/contexts/context-choice';
const TARGET = 'cli/contexts/context-target';
const FAILOVER = 'cli/contexts/member-failover';
const FOLLOW = 'cli/contexts/follow-successor';
const RECOVERY = 'cli/snapshot/recovery';
const OPTIONS = 'client/contexts/context-options';
const RESOLVER = 'client/contexts/resolve-context';

/** Mutants of the rules that keep a command with the swarm of its context. */
export const CONTEXTS = [
  {
    name: 'mounted-key-with-any-mode',
    section: '0.7',
    rule: 'A mounted key is rejected if all users can read it.',
    patches: [patch('crypto/key-permissions', ' && shared === GROUP_READS', '')],
    killers: [test('crypto/key-permissions')],
  },
  {
    name: 'mounted-key-of-any-owner',
    section: '0.7',
    rule: 'Only root can share a key with a group.',
    patches: [patch('crypto/key-permissions', 'uid === ROOT && ', '')],
    killers: [test('crypto/key-permissions')],
  },
  {
    name: 'context-token-for-any-address',
    section: '13',
    rule: "A context's token goes only to the addresses that the context lists.",
    patches: [patch(TARGET, 'if (!listsAddress(this.context, url)) return { token: given };', '')],
    killers: [test(CHOICE, 'sends no credentials to an address that the profile does not list')],
  },
  {
    name: 'context-with-another-address',
    section: '13',
    rule: 'A context does not apply to a command that names an address outside it.',
    patches: [patch('client/contexts/select-context', '!listsAddress(context, url)', 'false')],
    killers: [test(CHOICE, "presents the profile's NATS credential only to the broker that the profile lists")],
  },
  {
    name: 'context-with-another-genesis',
    section: '13',
    rule: 'A context is rejected if its genesis file defines another swarm.',
    patches: [patch(OPTIONS, 'swarmId(nativeHash, genesis) === context.swarmId', 'true')],
    killers: [test(CHOICE, "fails if the profile's genesis file has been replaced with that of another cluster")],
  },
  {
    name: 'context-member-of-another-swarm',
    section: '13',
    rule: 'A command does not use a member that reports another swarm than its context.',
    patches: [patch('cli/contexts/member-ranking', 'id === swarmId', 'true')],
    killers: [
      test(CHOICE, "sends no proposal if the profile's server turns out to belong to another cluster: `decide 1`"),
    ],
  },
  {
    name: 'current-context-hides-local-swarm',
    section: '13',
    rule: "The current context does not take the place of the working directory's swarm.",
    patches: [patch(CHOICE, 'here.length > 0', 'false')],
    killers: [
      test(CHOICE, "requires the user to choose explicitly between the profile's cluster and the local cluster"),
    ],
  },
  {
    name: 'context-signs-as-operator',
    section: '13',
    rule: "A context's operator key does not sign a request that the user makes as a client.",
    patches: [patch(CHOICE, 'asOperator !== true', 'false')],
    killers: [
      test(
        CHOICE,
        "uses the profile's operator key only for operator commands that specify no other key (command `ticket revoke 1`, operator key: undefined)",
      ),
    ],
  },
  {
    name: 'server-follows-changed-context',
    section: '13',
    rule: 'A running server stays with the swarm that its context named at first.',
    patches: [patch('cli/discovery/context-option', 'choice ??=', 'choice =')],
    killers: [test(CHOICE, 'keeps a running MCP server pointed at its original cluster when the profile changes')],
  },
  {
    name: 'context-token-for-other-party',
    section: '13',
    rule: "A command sends the token only to the context's servers.",
    patches: [patch(TARGET, '!this.context.servers.includes(url)', 'false')],
    killers: [test(FAILOVER)],
  },
  {
    name: 'command-repeats-doubtful-write',
    section: '13',
    rule: 'A command does not send a write to another member after the first may have executed it.',
    patches: [patch(FAILOVER, "code === 'UNKNOWN_OUTCOME'", 'false')],
    killers: [test(FAILOVER)],
  },
  {
    name: 'context-with-program-address',
    section: '13',
    rule: "A program cannot combine a context's credentials with its own address.",
    patches: [patch(OPTIONS, 'conflict === undefined', 'true')],
    killers: [test(RESOLVER)],
  },
  {
    name: 'context-member-listed-twice',
    section: '13',
    rule: 'One address does not count as two members.',
    patches: [patch('client/contexts/context-format', 'repeated !== undefined', 'false')],
    killers: [test(RESOLVER)],
  },
  {
    name: 'context-changed-without-lock',
    section: '13',
    rule: 'Only one command at a time changes a context.',
    patches: [
      patch(
        'cli/contexts/context-changes',
        'withLock(files, folder, () => asOwner(files, work))',
        'asOwner(files, work)',
      ),
    ],
    killers: [
      test(
        'cli/commands/deployment/context',
        'waits for another command that changes a profile, and keeps the changes of both',
      ),
    ],
  },
  {
    name: 'departed-member-is-witness',
    section: '13',
    rule: 'A member that has left is not a witness of the audit log.',
    patches: [patch('cli/log/witnesses', '=> isCurrent(nodeId)', '=> true')],
    killers: [test('cli/log/witnesses')],
  },
  {
    name: 'proxy-signs-with-personal-key',
    section: '13',
    rule: "The proxy signs with a context's key only if that is an admitted client's.",
    patches: [patch('cli/state/server-identity', 'members.length === 0 ||', '')],
    killers: [test('cli/state/server-identity')],
  },
  {
    name: 'model-signs-with-current-context',
    section: '20.8',
    rule: "A server for a model never signs with the key of the user's current context.",
    patches: [patch('cli/state/server-identity', ' || target.isCurrentContext', '')],
    killers: [test('cli/state/server-identity')],
  },
  {
    name: 'model-signs-with-admitted-person',
    section: '20.8',
    rule: "A server for a model never signs with the user's or an operator's key, even if a party has admitted it.",
    patches: [patch('cli/state/server-identity', 'equalBytes(each, own)', 'false')],
    killers: [test('cli/state/server-identity')],
  },
  {
    name: 'omission-weakens-policy',
    section: '20.16',
    rule: 'A client weakens no policy through omission, unless its caller replaces the policy.',
    patches: [patch('client/tickets/swarm-tickets', 'options.replace !== true', 'false')],
    killers: [test('cli/commands/tickets/weakened-policies', 'keeps its budget, unless the caller replaces it')],
  },
  {
    name: 'git-ignores-a-project',
    section: '20.15',
    rule: "Only a directory without the user's files is ignored as a whole.",
    patches: [patch('files/git-ignore', 'others.test(name)', 'true')],
    killers: [test('files/git-ignore')],
  },
  {
    name: 'follow-without-last-epoch',
    section: '7.13',
    rule: "A context follows a succession only if the old swarm's last epoch is known.",
    patches: [patch(FOLLOW, 'pins.length === 0', 'false')],
    killers: [test(RECOVERY, "changes nothing if the old swarm's last epoch is unknown")],
  },
  {
    name: 'follow-foreign-public-file',
    section: '7.13',
    rule: "A context takes an authority only from the party whose key is in the successor's genesis.",
    patches: [patch(FOLLOW, 'toBase64Url(listed.publicKey) !== party.member.public_key', 'false')],
    killers: [test(RECOVERY, "rejects the public file of a party that only has the name of the successor's member")],
  },
  {
    name: 'client-unverified-by-default',
    section: '20',
    rule: 'A client without a genesis connects only if its caller passes `unverified`.',
    patches: [patch('client/swarm/trust', 'unverified = false', 'unverified = options.genesis === undefined')],
    killers: [test('client/swarm/connect')],
  },
  {
    name: 'command-unverified-by-default',
    section: '20.10',
    rule: 'A command without a genesis shows a decision only with `--unverified`.',
    patches: [patch('cli/commands/proposals/verified-proposals', 'unverified === true', '!existsSync(genesis)')],
    killers: [test('cli/commands/proposals/asking')],
  },
];
