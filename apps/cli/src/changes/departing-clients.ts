import { type HttpApi } from '@concordat/tooling';
import { type Output } from '../output/output';

/** Says what becomes of the clients of a member that leaves the member table, if it has admitted any. */
export async function warnOfDepartingClients(api: HttpApi, party: string, output: Output): Promise<void> {
  // A warning that cannot be determined must not prevent the change.
  const page = await api.call('list_clients', { party }).catch(() => undefined);
  if (page === undefined || page.clients.length === 0) return;
  output.warning(
    `once ${party} has left, the swarm refuses its clients and keeps their data. \`concordat client list\` shows them. Another member can admit their keys with \`concordat client grant\`, or the operators can revoke and free them with \`concordat client\`.`,
  );
}
