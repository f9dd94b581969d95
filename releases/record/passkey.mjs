import { join } from 'node:path';
import { ask, KEEP_MS, writeExpected } from './released-code.mjs';

/** @import { LocalSwarm, ReleasedCode } from './released-code.mjs' */

/** The origin is only signed, and never contacted. A local swarm's default origin would contain a port. */
const ORIGIN = 'https://approve.example.com';

/**
 * Enrols an approver with a software passkey, whose private key follows from `seed`. Returns the passkey's client id,
 * what the device stores, and a function that approves a ticket.
 *
 * @param {ReleasedCode} code
 * @param {LocalSwarm} swarm
 * @param {string} name
 * @param {string} seed
 */
export async function enrolApprover(code, { folder, urls }, name, seed) {
  const { testing } = await code.load('passkey', [['testing', 'libs/features/shared-state/src/testing/index.ts']]);
  const passkey = new testing.SoftwarePasskey('node-0', ORIGIN, testing.seededSigner(seed));
  const { link } = code.json('client', 'invite', name, '--dir', folder, '--url', ORIGIN);
  const request = { invitation: link.split('#invite=')[1], origin: ORIGIN };
  const { options } = await ask(urls[0], '/api/v1/approver/invitation', request);
  const credential = testing.registrationBy(passkey, options.challenge);
  const { session } = await ask(urls[0], '/api/v1/approver/enrol', { ...request, credential });
  const { swarm_id: swarmId } = await ask(urls[0], '/api/v1/cluster/status');
  /** @param {{ id: number, revision: number, digest: string, cost_max: number }} ticket */
  const approve = ({ id, revision, digest, cost_max }) => {
    const vote = passkey.vote(swarmId, { ticket: id, revision, digest, cost_max, approve: true });
    return ask(urls[0], '/api/v1/approver/vote', { ...vote, op: undefined }, { authorization: `Bearer ${session}` });
  };
  return { id: passkey.id, device: { origin: ORIGIN, seed, handle: options.user.id }, approve };
}

/**
 * Enrols the approver `alice` with a passkey, creates the policy `refunds` for her, and has her approve one ticket,
 * which is then executed. Writes `passkey.json`, with what her device stores.
 *
 * @param {ReleasedCode} code
 * @param {LocalSwarm} swarm
 */
export async function recordPasskey(code, swarm) {
  const { folder } = swarm;
  const alice = await enrolApprover(code, swarm, 'alice', 'released');
  const operator = await code.connect(swarm, 'operator.json');
  try {
    const { tickets } = operator;
    const roles = { requesters: [tickets.id], approvers: [{ id: alice.id }], executors: [tickets.id] };
    await tickets.setPolicy({ name: 'refunds', kinds: ['refund'], ...roles, rule: 1, keep_ms: KEEP_MS });
    const ticket = await tickets.request({ kind: 'refund', key: 'order-1', arguments: {} });
    await alice.approve(ticket);
    // A granted ticket would lapse, and so differ from the recorded one.
    const store = await code.client.fileStore(join(folder, 'executor-store'));
    await code.client.withTicket(operator, { kind: 'refund', store }, () => 'refunded')(ticket.id, {});
    writeExpected(join(folder, 'passkey.json'), { ...alice.device, ticket: await tickets.get(ticket.id) });
  } finally {
    await operator.close();
  }
}
