import { Number as Count, PercentUnit, Seconds } from '@grafana/grafana-foundation-sdk/units';
import { type BuiltPanel, lines, lowIsGood } from './panels';
import { MEMBERS } from './queries';

/** The panels about tickets, budgets and halts. */
export const ticketPanels: readonly BuiltPanel[] = [
  lines({
    title: 'Open tickets',
    description:
      'Asked: the ticket is waiting for votes. Unsure: the action started, but the executor has not reported its outcome. See the alert TicketsUnsure.',
    unit: Count,
    width: 8,
    queries: [{ expr: `tickets_open{${MEMBERS}}`, legend: '{{state}}', merge: 'median' }],
  }),
  lines({
    title: 'Longest wait for a vote',
    description:
      'The age of the oldest ticket that is still waiting for approvers. Above 15 minutes, see the alert NobodyVotes.',
    unit: Seconds,
    width: 8,
    queries: [{ expr: `tickets_oldest_asked_seconds{${MEMBERS}}`, legend: 'oldest', merge: 'median' }],
    colors: lowIsGood(900, 3600),
  }),
  lines({
    title: 'Tickets ended in five minutes',
    description:
      'Lapsed: the approvers or the executor did not act in time. Refused: the approvers rejected the ticket, or the budget was exhausted.',
    unit: Count,
    width: 8,
    queries: [{ expr: `increase(tickets_ended_total{${MEMBERS}}[5m])`, legend: '{{state}}', merge: 'median' }],
  }),
  lines({
    title: 'Budgets',
    description:
      'The spent or reserved fraction of each of the fullest budgets. At 100 %, ticket requests are rejected with OVER_BUDGET. See the alert BudgetNearlySpent.',
    unit: PercentUnit,
    queries: [
      {
        expr: `(ticket_budget_spent{${MEMBERS}} + ticket_budget_reserved{${MEMBERS}}) / (ticket_budget_limit{${MEMBERS}} > 0)`,
        legend: '{{budget}}',
        merge: 'median',
      },
    ],
    empty: 'No member reports a budget',
    colors: lowIsGood(0.8, 1),
  }),
  lines({
    title: 'Halts',
    description:
      'Tickets of a halted kind or agent cannot be requested or started. `concordat ticket halts` shows the reasons.',
    unit: Count,
    queries: [{ expr: `ticket_halts{${MEMBERS}}`, legend: '{{scope}}', merge: 'median' }],
  }),
];
