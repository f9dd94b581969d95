import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type * as Os from 'node:os';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { genesisToJson } from '@concordat/protocol';
import { connect } from '../swarm/connect';
import { HISTORY, OPERATOR } from '../testing/state-link';
import { TicketScene } from '../testing/ticket-scene';
import { ensureLocalPolicy, withPolicyAdvice } from './local-setup';
import { StateError } from '../state/state-error';
import { requireApproval } from './require-approval';

jest.mock('../swarm/connect');

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-setup-'));
  jest.replaceProperty(process, 'env', { HOME: folder });
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

it('ensureLocalPolicy creates a policy for a new ticket kind, and never replaces an existing policy', async () => {
  const { link, payer } = new TicketScene();
  jest.mocked(connect).mockImplementation(() => Promise.resolve(link.client(OPERATOR.privateKey)));
  const swarm = { folder, genesis: genesisToJson(HISTORY.genesis), servers: [] };
  expect(await ensureLocalPolicy(swarm, payer.tickets, 'deploy')).toBeUndefined();
  writeFileSync(join(folder, 'operator.json'), '');
  for (const kind of ['pay', 'payments', 'deploy'])
    await ensureLocalPolicy(swarm, payer.tickets, kind, {}, { receipt_ms: 300_000 });
  expect(await payer.tickets.policies()).toMatchObject([
    {
      name: 'deploy',
      rule: 1,
      shrink_early: true,
      receipt_ms: 300_000,
      requesters: [payer.tickets.id],
      approvers: [{ name: 'user' }],
    },
    { name: 'payments', version: 1 },
  ]);
});

it.each([
  [{ reason: 'not_requester', params: { policy: 'money' } }, 'update money --add-requester ID --add-executor ID'],
  [{ reason: 'too_few_approvers', params: { policy: 'money' } }, 'set'],
] as const)('advises to update the policy if it only lacks the client (case %#)', (details, words) => {
  const advised = withPolicyAdvice(new StateError('NOT_PERMITTED', 'no', details), 'pay', 'ID');
  expect((advised as StateError).message).toContain(`\`concordat ticket policy ${words}\``);
});

it('advises to update, and not to replace, a policy that the client cannot see', () => {
  const advised = withPolicyAdvice(new StateError('NO_POLICY', 'no'), 'pay', 'ID');
  expect((advised as StateError).message).toMatch(/`concordat ticket policy set pay .+`.*cannot see.*"policy update"/);
});

describe.each([
  ['cannot be created', join(__filename, 'home'), 'not writable or cannot be created'],
  ['is not set', '', 'no home directory'],
])('if the home directory %s, the error names the cause and the remedy', (_, home, cause) => {
  it("for the approver's key", async () => {
    jest.replaceProperty(process, 'env', { HOME: home });
    writeFileSync(join(folder, 'operator.json'), '');
    const swarm = { folder, genesis: genesisToJson(HISTORY.genesis), servers: [] };
    await expect(ensureLocalPolicy(swarm, new TicketScene().payer.tickets, 'deploy')).rejects.toThrow(
      new RegExp(`${cause}.*set HOME or XDG_CONFIG_HOME`),
    );
  });

  it('for the default store', async () => {
    jest.spyOn(jest.requireActual<typeof Os>('node:os'), 'homedir').mockReturnValue(home);
    const pay = requireApproval(() => 'paid', { swarm: new TicketScene().payer, kind: 'pay', key: 'a', waitMs: 0 });
    await expect(pay()).rejects.toThrow(new RegExp(`${cause}.*set HOME or XDG_STATE_HOME`));
  });
});
