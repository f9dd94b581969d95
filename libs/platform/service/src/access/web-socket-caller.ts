import { type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { ApiError } from '@concordat/api';
import { tokenOfProtocol } from '@concordat/protocol';
import { refuseApproverPort } from './approver-port';
import { addressOf, type CallSource } from './call-source';
import { type Caller, checkPermission, type Permission } from './caller-check';
import { type AccessPolicy } from './access-policy';

function authorizationOf(headers: IncomingHttpHeaders): string | undefined {
  if (headers.authorization !== undefined) return headers.authorization;
  const offered = headers['sec-websocket-protocol']?.split(',').map((protocol) => protocol.trim()) ?? [];
  const token = offered.map(tokenOfProtocol).find((carried) => carried !== undefined);
  return token === undefined ? undefined : `Bearer ${token}`;
}

/**
 * Authenticates a WebSocket upgrade request, which bypasses the hooks that check ordinary requests. Throws an ApiError
 * if the caller is not allowed to connect.
 */
export async function webSocketCaller(
  { access, approverPort, originCheck }: Pick<AccessPolicy, 'access' | 'approverPort' | 'originCheck'>,
  permission: Permission,
  { headers, socket }: Pick<IncomingMessage, 'headers' | 'socket'>,
): Promise<Caller & CallSource> {
  refuseApproverPort(approverPort, socket);
  // Treat the request as a write, because browsers let any page open a WebSocket to any host and read its messages.
  originCheck.check(headers, false);
  const address = addressOf(socket.remoteAddress);
  const caller = await access.who(authorizationOf(headers), address);
  if (caller === undefined)
    throw new ApiError(
      401,
      'UNAUTHENTICATED',
      'a token is required: send the Authorization header, or the subprotocol concordat.bearer.TOKEN',
    );
  checkPermission(caller, permission);
  return {
    ...caller,
    party: caller.admitted?.party,
    client: caller.name === '' ? address : caller.name,
    instance: String(socket.remotePort),
  };
}
