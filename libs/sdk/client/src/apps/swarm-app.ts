import { unlessThrown } from '@concordat/protocol';
import { appPrefix, type Change } from '@concordat/shared-state';
import { checkOptions } from '../options/check-options';
import { order } from '../state/channel';
import { checkedRequest } from '../state/state-error';
import type { SwarmState } from '../state/swarm-state';
import type { TicketParts } from '../tickets/ticket-parts';
import { appFunctions } from './app-functions';
import { callWithKey } from './keyed-call';
import type { AppChange, AppModule, SwarmApp } from './types';

/** Returns undefined for a value that is not JSON, which an operator can write while the name is not deployed. */
function appChangeOf(app: string, change: Change): AppChange | undefined {
  const { revision } = change;
  const key = change.key.slice(appPrefix(app).length);
  if (change.kind !== 'put') return { revision, kind: 'delete', key, value: undefined };
  return unlessThrown(() => ({ revision, kind: 'put', key, value: JSON.parse(change.value) as unknown }));
}

/** Creates the handle of one application. Its properties do not lead to the client's key, so it is safe to log. */
export function createApp<Module extends AppModule>(
  parts: TicketParts,
  state: SwarmState,
  app: string,
): SwarmApp<Module> {
  async function* converted(changes: AsyncIterable<Change>): ReturnType<SwarmApp['watch']> {
    for await (const change of changes) {
      const appChange = appChangeOf(app, change);
      if (appChange !== undefined) yield appChange;
    }
  }

  return {
    ...appFunctions<Module>(app, 'app', (request, options) =>
      request.idempotency_key === undefined
        ? order(parts.channel, request, options)
        : callWithKey(parts, request, options),
    ),
    watch(prefix = '', options = {}, ...surplus: []) {
      checkOptions('app.watch', options, surplus);
      const { after, exact, timeoutMs, signal } = options;
      checkedRequest(exact === true ? { op: 'get', key: prefix } : { op: 'list', prefix });
      return converted(state.watch(appPrefix(app) + prefix, { after, exact, timeoutMs, signal }));
    },
  };
}
