import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { ApiError } from '@concordat/api';

/**
 * Accepts connections for `http` on a second port, until that server closes.
 *
 * Some proxies match a normalized path but forward the original one, so their path rules cannot protect the API. The
 * member therefore limits this port to the approvers' page itself.
 */
export async function listenForApprovers(http: Server, port: number, host: string): Promise<void> {
  const listener = createServer({ noDelay: true }, (socket) => http.emit('connection', socket));
  await once(listener.listen(port, host), 'listening');
  http.once('close', () => listener.close());
}

/** Throws an ApiError if a connection came through the approvers' port. A closed socket has no port, and may have. */
export function refuseApproverPort(approverPort: number | undefined, { localPort }: Pick<Socket, 'localPort'>): void {
  if (approverPort !== undefined && (localPort ?? approverPort) === approverPort)
    throw new ApiError(404, 'NOT_FOUND', "this port serves only the approvers' page at /approve");
}
