import { patch, test } from './build.mjs';

/** Mutants of what approvers see, of webhooks, and of `withLock`. */
export const APPROVER_VIEWS = [
  {
    name: 'text-hides-characters',
    section: '15',
    rule: 'Multi-line text shows its control and direction characters.',
    patches: [patch('shared-state/tickets/text-blocks', 'text: markedText(text)', 'text')],
    killers: [test('shared-state/tickets/text-blocks')],
  },
  {
    name: 'text-imitates-mark',
    section: '15',
    rule: 'Multi-line text cannot imitate the mark of an invisible character.',
    patches: [patch('shared-state/tickets/text-blocks', 'Point}‹]', 'Point}]')],
    killers: [test('shared-state/tickets/text-blocks')],
  },
  {
    name: 'value-imitates-field',
    section: '15',
    rule: "A requester's text never begins a row of the terminal.",
    patches: [patch('cli/ticket/layout', 'used += columns;', '')],
    killers: [test('cli/ticket/text')],
  },
  {
    name: 'page-shows-unchecked-parts',
    section: '15',
    rule: "The live page shows large arguments only if they match the ticket's digest.",
    patches: [patch('dashboard/feed/large-arguments', 'digest) !== undefined', "digest) === ''")],
    killers: [test('dashboard/feed/large-arguments')],
  },
  {
    name: 'webhook-body-unsigned',
    section: '15',
    rule: "A webhook's signature covers its body.",
    patches: [patch('cli/ticket/webhook-headers', '.${body}', '.')],
    killers: [test('cli/ticket/webhook-headers')],
  },
  {
    name: 'webhook-ignores-retry-after',
    section: '15',
    rule: 'A webhook gets no request during its Retry-After.',
    patches: [patch('cli/ticket/webhook-receivers', 'Math.min(requestedMs,', 'Math.min(0,')],
    killers: [test('cli/ticket/webhook')],
  },
  {
    name: 'lost-lock-reports-success',
    section: '14',
    rule: '`withLock` fails if the lock was lost before the work finished.',
    patches: [patch('client/state/swarm-state', 'lock.signal.throwIfAborted();', '')],
    killers: [
      test('client/state/leases', "fails with LEASE_ENDED if the lock's lease expires while the callback runs"),
    ],
  },
];
