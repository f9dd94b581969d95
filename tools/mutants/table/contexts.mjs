import { patch, test } from './build.mjs';

const CHOICE = 'cli/contexts/context-choice';
const TARGET = 'cli/contexts/context-target';

/** Mutants of the rules that keep a command with the swarm of its context. */
export const CONTEXTS = [
  {
    name: 'context-token-for-any-address',
    section: '13',
    rule: "A context's token goes only to the addresses that the context lists.",
    patches: [patch(TARGET, 'if (!urls.every((url) => lists(this.context, url))) return { token };', '')],
    killers: [test(CHOICE, 'sends no credentials to an address that the profile does not list')],
  },
  {
    name: 'context-with-another-address',
    section: '13',
    rule: 'A context does not apply to a command that names an address outside it.',
    patches: [patch(CHOICE, '!lists(context, url)', 'false')],
    killers: [test(CHOICE, "presents the profile's NATS credential only to the broker that the profile lists")],
  },
  {
    name: 'context-with-another-genesis',
    section: '13',
    rule: 'A context is rejected if its genesis file defines another swarm.',
    patches: [patch(CHOICE, 'swarmIdIn(genesis) !== context.swarmId', 'false')],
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
];
