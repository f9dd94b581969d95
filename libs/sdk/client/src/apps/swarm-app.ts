import { appPrefix, type Change, FUNCTION_NAME } from '@concordat/shared-state';
import { checkProtocol } from '../state/protocol-check';
import { checkedRequest, invalid } from '../state/state-error';
import type { SwarmState } from '../state/swarm-state';
import type { CallOptions } from '../state/types';
import type { TicketParts } from '../tickets/ticket-parts';
import { inputText } from './app-json';
import { callWithKey } from './keyed-call';
import { APPLICATIONS, orderOnApps } from './swarm-apps';
import type { AppCallOptions, AppChange, AppModule, SwarmApp } from './types';

type Invoke = (name: string, input?: unknown, options?: AppCallOptions) => Promise<unknown>;

/** `await`, `JSON.stringify` and Jest call a method with one of these names, which must not send a request. */
const PROBED_NAMES: readonly string[] = ['then', 'toJSON', 'asymmetricMatch'];

function methodsOf(invoke: Invoke): SwarmApp['calls'] {
  const get = (target: object, name: string | symbol): unknown =>
    typeof name === 'symbol' || name in target || PROBED_NAMES.includes(name) || !FUNCTION_NAME.test(name)
      ? Reflect.get(target, name)
      : invoke.bind(undefined, name);
  return new Proxy<SwarmApp['calls']>({}, { get });
}

/** Returns undefined for a value that is not JSON, which an operator can write while the name is not deployed. */
function appChangeOf(app: string, change: Change): AppChange | undefined {
  const { revision } = change;
  const key = change.key.slice(appPrefix(app).length);
  if (change.kind !== 'put') return { revision, kind: 'delete', key, value: undefined };
  try {
    return { revision, kind: 'put', key, value: JSON.parse(change.value) };
  } catch {
    return undefined;
  }
}

/** Creates the handle of one application. Its properties do not lead to the client's key, so it is safe to log. */
export function createApp<Module extends AppModule>(
  parts: TicketParts,
  state: SwarmState,
  app: string,
): SwarmApp<Module> {
  checkedRequest({ op: 'get_app', app });
  const invoker =
    (op: 'call_app' | 'query_app'): Invoke =>
    async (name, input, options = {}) => {
      const { idempotencyKey, ...limits } = options;
      const misspelled = Object.keys(limits).find((option) => /^idem/i.test(option));
      if (misspelled !== undefined) throw invalid(misspelled, 'is not known: the option is `idempotencyKey`');
      const request = { op, app, function: name, input: inputText(input) };
      const { output } = await (idempotencyKey === undefined
        ? orderOnApps(parts, request, limits)
        : callWithKey(parts, { ...request, idempotency_key: idempotencyKey }, limits));
      return JSON.parse(output) as unknown;
    };

  async function* converted(changes: AsyncIterable<Change>, options: CallOptions): ReturnType<SwarmApp['watch']> {
    await checkProtocol(parts, APPLICATIONS, options).catch((thrown: unknown) => {
      if (options.signal?.aborted !== true && !parts.closed.aborted) throw thrown;
    });
    for await (const change of changes) {
      const appChange = appChangeOf(app, change);
      if (appChange !== undefined) yield appChange;
    }
  }

  const call = invoker('call_app');
  const query = invoker('query_app');
  const untyped: SwarmApp = {
    name: app,
    calls: methodsOf(call),
    queries: methodsOf(query),
    call,
    query,
    watch(prefix = '', options = {}) {
      checkedRequest({ op: 'list', prefix });
      return converted(state.watch(appPrefix(app) + prefix, { ...options, of: 'keys' }), options);
    },
  };
  return untyped as unknown as SwarmApp<Module>;
}
