/** A change to a release's test file that follows a change of internals. It never changes an expected value. */
interface Correction {
  readonly version: string;
  readonly file: string;
  /** Each first text occurs exactly once, and is replaced by the second. */
  readonly edits: readonly (readonly [string, string])[];
}

const SOURCES = 'libs/sdk/client/src';

/** The internal function `done` has become asynchronous. */
const AWAIT_DONE = [
  ["16 MiB', () =>", "16 MiB', async () =>"],
  ["done('x'.repeat(16 * MIB - 2), 0, ticket)", "(await done('x'.repeat(16 * MIB - 2), 0, ticket))"],
] as const;

export const CORRECTIONS: readonly Correction[] = [
  { version: '0.4.0', file: `${SOURCES}/tickets/outcomes.spec.ts`, edits: AWAIT_DONE },
  { version: '0.5.0', file: `${SOURCES}/tickets/outcomes.full.spec.ts`, edits: AWAIT_DONE },
  {
    version: '0.5.0',
    file: `${SOURCES}/tickets/result-json.gate.spec.ts`,
    edits: [
      ['(_, value, expected) =>', 'async (_, value, expected) =>'],
      ['(_, value) =>', 'async (_, value) =>'],
      ["as text', () =>", "as text', async () =>"],
      ['= stored(value)', '= await stored(value)'],
      ['expect(stored(value))', 'expect(await stored(value))'],
      ['stored(value).result', '(await stored(value)).result'],
      ['stored({ message, response })', '(await stored({ message, response }))'],
    ],
  },
  // The package's entry file has moved within the sources.
  { version: '0.4.0', file: `${SOURCES}/deprecated/aliases.spec.ts`, edits: [["'../index'", "'../package-entry'"]] },
  // The test needs a swarm of its release's protocol: a client of 0.3.0 cannot have used a swarm of the newest one.
  {
    version: '0.4.0',
    file: `${SOURCES}/approvals/require-approval.spec.ts`,
    edits: [
      ['let folder: string;', "import { linkOfProtocol } from '../testing/state-link'; let folder: string;"],
      [
        "0.3.0 ran from an array method', async () => {",
        "0.3.0 ran from an array method', async () => { scene = new ApprovalScene(linkOfProtocol(4));",
      ],
    ],
  },
  {
    version: '0.4.0',
    file: 'clients/python/tests/test_approvals.py',
    edits: [
      // The fake member omits fields that the members of its release always send.
      ['"kinds": ["pay"]}', '"kinds": ["pay"], "approvers": []}'],
      ['ASKED = {', 'ASKED = {"votes": [], "waiting_for": [], '],
      // The test replaces the client's requests, and the client now also reads the policy.
      [
        'self.printed = ',
        'stack.enter_context(mock.patch.object(type(swarm.tickets), "policy", return_value=POLICY)); self.printed = ',
      ],
    ],
  },
  // The fake gives two tickets of one kind the same key, which members never do.
  {
    version: '0.4.0',
    file: 'clients/python/tests/test_ticket_executors.py',
    edits: [['update(id=5, fence=7)', 'update(id=5, fence=7, key="invoice-18")']],
  },
];
