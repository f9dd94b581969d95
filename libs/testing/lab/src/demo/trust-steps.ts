import { readFileSync, writeFileSync } from 'node:fs';
import { verifyReceipt } from '@concordat/client/verify';
import { CliError, EXIT, HttpApi, keyFileOf, primitivesOf, readMemberKey } from '@concordat/tooling';
import { LyingMember } from './lying-member';
import { FILES, type Participants } from './participants';
import { KIND } from './payer-process';
import { answerText, columnOf, due, isPaidOnce } from './payment-steps';
import { type StepReport } from './report';

/**
 * The size of the demo's swarm. One member crashes and another lies, which requires f = 2 and so 3f + 1 = 7 members.
 */
export const MEMBERS = 7;

const failed = (what: string): CliError => new CliError(EXIT.no, 'DEMO_FAILED', `${what}.`);

/** Demo step: the leader is killed, and every participant contacts a Byzantine member first. */
export async function faultyMembers(participants: Participants): Promise<StepReport> {
  const payment = due(20);
  const { invoice } = payment;
  const { members, folder } = participants.swarm;
  const { genesis } = participants.state;
  const { leader_node: leader } = await new HttpApi(members[0]?.url ?? '').call('get_health');
  const dead = members.find(({ nodeId }) => nodeId === leader);
  const taken = members.findLast((member) => member !== dead);
  if (dead === undefined || taken === undefined) throw failed('the swarm has no leader');
  const liar = new LyingMember({ ...taken, key: readMemberKey(keyFileOf(folder, taken.nodeId)) }, genesis);
  const liarUrl = await liar.listen();
  participants.atClose(() => liar.close());
  await dead.process.crash();
  await participants.useServers([liarUrl, ...members.filter((member) => member !== taken).map(({ url }) => url)]);
  const payer = participants.payer('with');
  const { id, state } = await participants.requestAndVote(payment);
  const answer = await payer.pay({ payment, ticket: id });
  const { lies } = liar;
  const { f } = genesis.table;
  const column = columnOf(participants, 'with', invoice, [
    `${dead.nodeId}, the leader, is killed`,
    `${taken.nodeId} signs "already paid" in ${lies} ${lies === 1 ? 'response' : 'responses'}`,
    `clients need ${f + 1} signatures, and ask another member`,
    `ticket ${id} is ${state}; ${answerText(answer)}`,
  ]);
  return {
    title: `A member dies, and another lies (${members.length} members tolerate ${f} faults)`,
    ...{ invoice, without: { lines: ['(has no members)'], bookings: null }, with: column },
    seen: { ticket: id, state, members: members.length, tolerated: f, killed: dead.nodeId, liar: taken.nodeId, lies },
    holds: lies > 0 && state === 'granted' && isPaidOnce(column.bookings),
  };
}

/** Demo step: the receipt of the first payment is verified from its file, after all members have stopped. */
export async function offlineReceipt(participants: Participants): Promise<StepReport> {
  const { invoice } = due(17);
  const { members } = participants.swarm;
  const { genesis } = participants.state;
  const agent = await participants.as('agent');
  const ticket = await agent.find(KIND, `invoice-${invoice}`);
  if (ticket === null) throw failed(`invoice ${invoice} has no ticket`);
  const receipt = await agent.receipt(ticket);
  await Promise.all(members.map(({ process }) => process.crash()));
  const running = members.filter(({ process }) => process.isToRun).length;
  const verifyFromFile = (name: string, value: unknown): ReturnType<typeof verifyReceipt> => {
    writeFileSync(participants.file(name), `${JSON.stringify(value, null, 2)}\n`);
    return verifyReceipt(JSON.parse(readFileSync(participants.file(name), 'utf8')), genesis, primitivesOf(genesis));
  };
  const { id, state, cost } = receipt.ticket;
  const otherCost = (cost ?? 0) + 1;
  const whole = verifyFromFile(FILES.receipt, receipt);
  const changed = verifyFromFile(FILES.changed, { ...receipt, ticket: { ...receipt.ticket, cost: otherCost } });
  const signers = receipt.attestations.map(({ node_id: node }) => node).sort();
  const verdictText = ({ holds }: typeof whole): string => (holds ? 'is valid' : 'is invalid');
  const lines = [
    `ticket ${id}, ${state}, ${String(cost)} cents: the receipt ${verdictText(whole)}`,
    `signed by ${signers.join(', ')}`,
    `with ${otherCost} cents: the receipt ${verdictText(changed)}`,
  ];
  return {
    title: `An auditor checks the receipt of invoice ${invoice} offline (${running} members running)`,
    ...{ invoice, without: { lines: ['(has no receipt)'], bookings: null }, with: { lines, bookings: null } },
    seen: { ticket: id, signers, running, receipt_holds: whole.holds, changed_holds: changed.holds },
    holds: whole.holds && state === 'done' && !changed.holds,
  };
}
