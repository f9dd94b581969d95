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
    killers: [test(CHOICE, 'sends no credentials to an address outside the context')],
  },
  {
    name: 'context-with-another-address',
    section: '13',
    rule: 'A context does not apply to a command that names an address outside it.',
    patches: [patch(CHOICE, '!lists(context, url)', 'false')],
    killers: [test(CHOICE, 'presents the NATS nkey only to the broker of the context')],
  },
  {
    name: 'context-with-another-genesis',
    section: '13',
    rule: 'A context is rejected if its genesis file defines another swarm.',
    patches: [patch(CHOICE, 'swarmIdIn(genesis) !== context.swarmId', 'false')],
    killers: [test(CHOICE, 'rejects a genesis file that now belongs to another swarm')],
  },
  {
    name: 'context-member-of-another-swarm',
    section: '13',
    rule: 'A command does not use a member that reports another swarm than its context.',
    patches: [patch('cli/contexts/member-ranking', 'id === swarmId', 'true')],
    killers: [test(CHOICE, 'decide 1 proposes nothing to a member of another swarm')],
  },
  {
    name: 'current-context-hides-local-swarm',
    section: '13',
    rule: "The current context does not take the place of the working directory's swarm.",
    patches: [patch(CHOICE, 'here.length > 0', 'false')],
    killers: [test(CHOICE, 'requires an explicit choice between the context and the local swarm')],
  },
  {
    name: 'context-signs-as-operator',
    section: '13',
    rule: "A context's operator key does not sign a request that the user makes as a client.",
    patches: [patch(CHOICE, 'asOperator !== true', 'false')],
    killers: [
      test(
        CHOICE,
        'runs `ticket revoke 1` with the operator key of the expected cluster, if any (expected: undefined)',
      ),
    ],
  },
  {
    name: 'server-follows-changed-context',
    section: '13',
    rule: 'A running server stays with the swarm that its context named at first.',
    patches: [patch('cli/discovery/context-option', 'choice ??=', 'choice =')],
    killers: [test(CHOICE, 'keeps a running MCP server on its swarm when the context changes')],
  },
];
