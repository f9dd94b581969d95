import { ErrorCode, type Msg, type MsgHdrs, type NatsConnection, NatsError, nuid } from 'nats';
import { protocolOf } from './client-internals';

/**
 * Like `connection.request`, and with the same errors. That method of nats.js 2.29 creates three promises and an error
 * with a stack trace for every successful request.
 */
export const leanRequest = (
  connection: NatsConnection,
  subject: string,
  bytes: Uint8Array,
  { timeoutMs, headers }: { readonly timeoutMs: number; readonly headers: MsgHdrs | undefined },
): Promise<Msg> =>
  new Promise((resolve, reject) => {
    if (connection.isDraining()) throw NatsError.errorForCode(ErrorCode.ConnectionDraining);
    if (connection.isClosed()) throw NatsError.errorForCode(ErrorCode.ConnectionClosed);
    const protocol = protocolOf(connection);
    const { muxSubscriptions: replies } = protocol;
    const end = (error: Error | null | undefined, message?: Msg): void => {
      clearTimeout(timer);
      replies.cancel(request);
      if (error) reject(error);
      else resolve(message as Msg);
    };
    const request = { token: nuid.next(), requestSubject: subject, received: 0, resolver: end, cancel: end };
    const timer = setTimeout(() => end(NatsError.errorForCode(ErrorCode.Timeout)), timeoutMs);
    protocol.request(request);
    try {
      connection.publish(subject, bytes, { reply: replies.baseInbox + request.token, ...(headers && { headers }) });
    } catch (error) {
      end(error as Error);
    }
  });
