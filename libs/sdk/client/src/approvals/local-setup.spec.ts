import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { genesisToJson } from '@concordat/protocol';
import { connect } from '../swarm/connect';
import { HISTORY, OPERATOR } from '../testing/state-link';
import { TicketScene } from '../testing/ticket-scene';
import { ensureLocalPolicy, withPolicyAdvice } from './local-setup';
import { StateError } from '../state/state-error';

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
    { name: 'deploy', rule: 1, receipt_ms: 300_000, requesters: [payer.tickets.id], approvers: [{ name: 'user' }] },
    { name: 'payments', version: 1 },
  ]);
});

it.each([
  [{ reason: 'not_requester', params: { policy: 'money' } }, 'update money --add-requester ID --add-executor ID'],
  [{}, 'set'],
] as const)('advises an unlisted client to update the policy if the protocol allows it (case %#)', (details, words) => {
  const advised = withPolicyAdvice(new StateError('NOT_PERMITTED', 'no', details), 'pay', 'ID');
  expect((advised as StateError).message).toContain(`\`concordat ticket policy ${words}\``);
});
