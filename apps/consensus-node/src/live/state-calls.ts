import { OPERATIONS, operationsOf } from '@concordat/api';
import {
  type Call,
  type Caller,
  type CallSource,
  type Handlers,
  checkPermission,
  natsReader,
} from '@concordat/service';
import { type StateCallName } from '../api/state-handlers';

/**
 * Handles a frame. `written` is the raw JSON from which `fields` was parsed. Rejects with an ApiError if the request is
 * rejected.
 */
export type FrameCall = (caller: Caller & CallSource, fields: object, written: Uint8Array) => Promise<object>;

type Handler = (request: unknown, call: Call) => object | Promise<object>;

const noHeader: Call['header'] = () => undefined;

/**
 * Returns the shared-state, ticket and application operations as frame handlers, by name. A frame has the same fields
 * as the NATS request, and requires the same role as the HTTP request.
 */
export function stateCalls(handlers: Handlers<StateCallName>): ReadonlyMap<string, FrameCall> {
  const operations = operationsOf('member').filter(({ topic }) =>
    [OPERATIONS.get_key.topic, OPERATIONS.get_ticket.topic, OPERATIONS.get_app.topic].includes(topic),
  );
  return new Map(
    operations.map((operation): [string, FrameCall] => {
      const { name } = operation;
      const [read, handle] = [natsReader(operation), handlers[name as StateCallName] as Handler];
      return [
        name,
        async (caller, fields, written) => {
          checkPermission(caller, operation);
          const { request, document } = read(fields, noHeader, written);
          return handle(request, { document, header: noHeader, source: caller, caller });
        },
      ];
    }),
  );
}
