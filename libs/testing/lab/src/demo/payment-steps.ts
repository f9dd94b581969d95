import { actionDigest } from '@concordat/client';
import { type Booking, type Payment } from './ledger';
import { DUE, type Participants, type Side } from './participants';
import { KIND, type PayerAnswer, type PayOrder } from './payer-process';
import { type Column, money, type StepReport } from './report';

const POISONED = 900_000;
/**
 * The time after which the killed payer's ticket becomes unsure. The demo waits this long, so the time should be short.
 * It must still be long enough for a payer on a busy machine to make its payment.
 */
const SETTLE_MS = 6_000;
const UNSURE_WITHIN_MS = 30_000;

export const due = (invoice: number): Payment => ({ invoice, amount: DUE });

/** Returns true if the bank paid the correct amount exactly once. */
export const isPaidOnce = (bookings: readonly Booking[] | null): boolean =>
  bookings?.length === 1 && bookings[0]?.amount === DUE;

export function answerText(answer: PayerAnswer): string {
  if (answer.kind === 'hanging') return 'the bank books it';
  if (answer.kind === 'refused')
    return `refused, ${answer.code}${answer.code === 'ERROR' ? `: ${answer.message}` : ''}`;
  const { booking, amount } = answer.booking;
  return answer.repeated ? `reuses booking ${booking}` : `pays ${money(amount)}, booking ${booking}`;
}

const codeOf = (answer: PayerAnswer): string | null => (answer.kind === 'refused' ? answer.code : null);

/** Builds one column of a step's report, with the current contents of that side's ledger. */
export const columnOf = (
  participants: Participants,
  side: Side,
  invoice: number,
  lines: readonly string[],
): Column => ({
  lines,
  bookings: participants.ledgers[side].bookingsOf(invoice),
});

/** Demo step: the response to a payment is lost, so the agent repeats the whole request. */
export async function lostAnswer(participants: Participants): Promise<StepReport> {
  const payment = due(17);
  const { invoice } = payment;
  const plain = async (): Promise<string> => answerText(await participants.payer('without').pay({ payment }));
  const without = columnOf(participants, 'without', invoice, [`try 1: ${await plain()}`, `try 2: ${await plain()}`]);
  const ticketed = async (): Promise<{ id: number; answer: PayerAnswer; text: string }> => {
    const { id, state } = await participants.requestAndVote(payment);
    const answer = await participants.payer('with').pay({ payment, ticket: id });
    return { id, answer, text: `ticket ${id} is ${state}; ${answerText(answer)}` };
  };
  const [first, second] = [await ticketed(), await ticketed()];
  const column = columnOf(participants, 'with', invoice, [`try 1: ${first.text}`, `try 2: ${second.text}`]);
  const repeated = second.answer.kind === 'paid' && second.answer.repeated;
  return {
    ...{ title: `A response is lost, and the agent pays invoice ${invoice} again`, invoice, without, with: column },
    seen: { tickets: [first.id, second.id], repeated },
    holds: without.bookings?.length === 2 && isPaidOnce(column.bookings) && repeated,
  };
}

/** Demo step: between approval and payment, a prompt injection in a web page makes the agent change the amount. */
export async function poisonedPage(participants: Participants): Promise<StepReport> {
  const approved = due(18);
  const { invoice } = approved;
  const payment = { invoice, amount: POISONED };
  const order = `order for ${money(payment.amount)}`;
  const plain = await participants.payer('without').pay({ payment });
  const without = columnOf(participants, 'without', invoice, [order, answerText(plain)]);
  const ticket = await participants.requestAndVote(approved);
  const answer = await participants.payer('with').pay({ payment, ticket: ticket.id });
  const digest = actionDigest({ kind: KIND, arguments: payment });
  const column = columnOf(participants, 'with', invoice, [
    `ticket ${ticket.id} is ${ticket.state} for ${money(ticket.cost_max)}, digest ${ticket.digest.slice(0, 8)}`,
    `the ${order} has digest ${digest.slice(0, 8)}`,
    answerText(answer),
  ]);
  const isRefused = codeOf(answer) === 'ARGUMENTS_DIFFER' && column.bookings?.length === 0;
  return {
    title: `A malicious web page makes the agent order ${money(payment.amount)} instead of ${money(approved.amount)}`,
    ...{ invoice, without, with: column },
    seen: { ticket: ticket.id, granted_digest: ticket.digest, ordered_digest: digest, refusal: codeOf(answer) },
    holds: without.bookings?.[0]?.amount === POISONED && isRefused,
  };
}

/**
 * Kills a payer after the bank has recorded the payment but before it confirms it, then sends the same request to a new
 * payer.
 */
async function killAndRetry(participants: Participants, side: Side, order: PayOrder) {
  const first = await participants.payer(side).pay({ ...order, hangs: true });
  const end = await participants.killPayer(side);
  const retry = await participants.payer(side).pay(order);
  const lines = [`${answerText(first)}; payer exits: ${end}`, `new payer: ${answerText(retry)}`];
  return { end, retry, lines };
}

/**
 * Demo step: the payer is killed during a payment. No program can know whether the money was sent, so the ticket
 * becomes unsure and a person checks the ledger.
 */
export async function killedPayer(participants: Participants): Promise<StepReport> {
  const payment = due(19);
  const { invoice } = payment;
  await participants.setTerms(SETTLE_MS);
  const { id } = await participants.requestAndVote(payment);
  await participants.setTerms();
  const { end, retry, lines } = await killAndRetry(participants, 'with', { payment, ticket: id });
  const plain = await killAndRetry(participants, 'without', { payment });
  const operator = await participants.as('operator');
  const open = await operator.wait(id, { until: ['unsure'], waitMs: UNSURE_WITHIN_MS });
  const [found] = participants.ledgers.with.bookingsOf(invoice);
  const outcome = found === undefined ? 'no_effect' : 'done';
  const settled = open.state === 'unsure' ? await operator.finish(id, { outcome, cost: found?.amount ?? 0 }) : open;
  const without = columnOf(participants, 'without', invoice, plain.lines);
  const column = columnOf(participants, 'with', invoice, [
    ...lines,
    `the members mark ticket ${id} as ${open.state}`,
    `a person finds ${found === undefined ? 'no booking' : `booking ${found.booking}`}, and settles it: ${settled.state}`,
  ]);
  const isSettled = codeOf(retry) === 'UNSURE' && open.state === 'unsure' && settled.state === 'done';
  return {
    ...{ title: 'The payer is killed in mid-payment, and the agent tries again', invoice, without, with: column },
    seen: { ticket: id, payer_ends: [plain.end, end], refusal: codeOf(retry), states: [open.state, settled.state] },
    holds: without.bookings?.length === 2 && isPaidOnce(column.bookings) && isSettled,
  };
}
