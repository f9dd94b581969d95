import { patch, seeds, test } from './build.mjs';
import { PASSKEY_RULES } from './passkey-rules.mjs';

const COMMANDS = 'cli/commands/tickets/approver-keys';
const ARGUMENTS = 'cli/ticket/approver-arguments';
const NEEDS_CODE = test(COMMANDS, 'needs its code, which no error reveals');
const KEEPS_APPROVER = test(
  COMMANDS,
  'keep their approver, and do not regain a removed key, when the policy is set or relabelled',
);

/** @type {[name: string, rule: string, change: Parameters<typeof patch>, killer: ReturnType<typeof test>][]} */
const OF_COMMANDS = [
  ['any-code', 'A wrong code adds no passkey.', [ARGUMENTS, 'matchesEnrolmentCode(id, code)', 'true'], NEEDS_CODE],
  [
    'no-code',
    'A name alone adds no passkey.',
    ['cli/ticket/key-review', 'given.requireCodes(change.before);', ''],
    NEEDS_CODE,
  ],
  [
    'code-of-key-file',
    'A name with a code never stands for a key file.',
    [ARGUMENTS, 'passkey !== undefined && matches', 'passkey === undefined || matches'],
    test(COMMANDS, 'is not confused with a key file that has its name'),
  ],
  [
    'one-key-two-ids',
    'One public key does not vote for two approvers.',
    ['cli/ticket/key-review', 'owner.approver !== approver.id', 'false'],
    test(COMMANDS, "is refused if it has another approver's public key under another id"),
  ],
  [
    'lost-key-restored',
    "A new label does not restore an approver's removed first key.",
    ['cli/ticket/approver-edit', '(added.keys ?? [])', 'keysOf(added)'],
    KEEPS_APPROVER,
  ],
  [
    'first-of-ambiguous',
    'A key is not given to one of several approvers with the same label.',
    ['cli/ticket/key-flags', 'other !== undefined', 'false'],
    test(COMMANDS, 'do not change after an ambiguous or impossible request'),
  ],
  [
    'tiers-unwarned',
    'The warning about one origin covers tiers.',
    ['cli/ticket/key-warnings', '(policy.tiers ?? [])', '[]'],
    test('cli/ticket/key-warnings'),
  ],
  [
    'party-unwarned',
    'A second origin does not hide that one party serves both.',
    ['cli/ticket/key-warnings', '[...origins, ...parties]', 'origins'],
    test('cli/ticket/key-warnings'),
  ],
];

/** The mutants of PASSKEY_RULES that the simulation must also detect, with the violated rule. */
const SIMULATED = {
  'passkey-challenge-omits-verdict': 'passkey-assertion',
  'passkey-any-signature': 'passkey-assertion',
  'passkey-use-not-recorded': 'passkey-assertion',
  'passkey-revoked': 'passkey-assertion',
  'approver-votes-per-key': 'approver-vote',
  'approver-removed-key-votes': 'approver-vote',
  'approver-moved-key-votes-twice': 'approver-vote',
};

/** @param {string} rule */
const passkeySeeds = (rule) => seeds(60, [rule], { protocol: 4, passkeys: true });

/** Mutants of the commands that give keys to approvers, and mutants that show that the simulation of passkeys can fail. */
export const APPROVER_KEYS = [
  ...OF_COMMANDS.map(([name, rule, change, killer]) => ({
    name: `policy-keys-${name}`,
    section: '18.3',
    rule,
    patches: [patch(...change)],
    killers: [killer],
  })),
  ...Object.entries(SIMULATED).map(([name, rule]) => {
    const mutant = PASSKEY_RULES.find((each) => each.name === name);
    if (mutant === undefined) throw new Error(`no mutant is called ${name}`);
    return { ...mutant, name: `simulated-${name}`, killers: [passkeySeeds(rule)] };
  }),
  {
    name: 'simulated-passkey-stale-too-soon',
    section: '18.2',
    rule: "Other changes of the state do not invalidate a passkey's assertion.",
    patches: [
      patch('shared-state/passkeys/voter', 'vote.revision < client.revision', 'vote.revision < store.revision'),
    ],
    killers: [passkeySeeds('passkey-progress')],
  },
];
