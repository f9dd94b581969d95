import { join } from 'node:path';
import { ask, KEEP_MS, writeExpected } from './released-code.mjs';

/** @import { LocalSwarm, ReleasedCode } from './released-code.mjs' */

/** The origin is only signed, and never contacted. A local swarm's default origin would contain a port. */
const ORIGIN = 'https://approve.example.com';
/** Determines the private key of the software authenticator. */
const SEED = 'released';

/**
 * Enrols the approver `alice` with a passkey, creates the policy `refunds` for her, and has her approve one ticket,
 * which is then executed. Writes `passkey.json`, with what her device stores.
 *
 * @param {ReleasedCode} code
 * @param {LocalSwarm} swarm
 */
export async function recordPasskey(code, swarm) {
  const { folder, urls } = swarm;
  const { testing } = await code.load('passkey', [['testing', 'libs/features/shared-state/src/testing/index.ts']]);
  const passkey = new testing.SoftwarePasskey('node-0', ORIGIN, testing.seededSigner(SEED));
  const { link } = code.json('party', 'invite', 'alice', '--dir', folder, '--url', ORIGIN);
  const request = { invitation: link.split('#invite=')[1], origin: ORIGIN };
  const { options } = await ask(urls[0], '/api/v1/approver/invitation', request);
  const credential = testing.registrationBy(passkey, options.challenge);
  const { session } = await ask(urls[0], '/api/v1/approver/enrol', { ...request, credential });
  const operator = await code.connect(swarm, 'operator.json');
  try {
    const { tickets } = operator;
    const roles = { requesters: [tickets.id], approvers: [{ id: passkey.id }], executors: [tickets.id] };
    await tickets.setPolicy({ name: 'refunds', kinds: ['refund'], ...roles, rule: 1, keep_ms: KEEP_MS });
    const { id, revision, digest, cost_max } = await tickets.request({ kind: 'refund', key: 'order-1', arguments: {} });
    const { swarm_id: swarmId } = await ask(urls[0], '/api/v1/cluster/status');
    const vote = passkey.vote(swarmId, { ticket: id, revision, digest, cost_max, approve: true });
    await ask(urls[0], '/api/v1/approver/vote', { ...vote, op: undefined }, { authorization: `Bearer ${session}` });
    // A granted ticket would lapse, and so differ from the recorded one.
    const store = await code.client.fileStore(join(folder, 'executor-store'));
    await code.client.withTicket(operator, { kind: 'refund', store }, () => 'refunded')(id, {});
    const device = { origin: ORIGIN, seed: SEED, handle: options.user.id };
    writeExpected(join(folder, 'passkey.json'), { ...device, ticket: await tickets.get(id) });
  } finally {
    await operator.close();
  }
}
