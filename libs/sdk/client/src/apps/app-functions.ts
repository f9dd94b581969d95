import { FUNCTION_NAME } from '@concordat/shared-state';
import { checkOptions } from '../options/check-options';
import { checkedRequest } from '../state/state-error';
import type { CallOptions } from '../state/types';
import { inputText } from './app-json';
import type { AppCallOptions, AppModule, ProbedName, SwarmApp } from './types';

type Op = 'call_app' | 'query_app';
type Execute = (
  request: { readonly op: Op; readonly idempotency_key: string | undefined },
  options: CallOptions,
) => Promise<{ readonly output: string }>;
type Invoke = (name: string, input?: unknown, options?: AppCallOptions) => Promise<unknown>;

/** `await`, `JSON.stringify`, Jest and NestJS call a method with one of these names, which must not send a request. */
const PROBED_NAMES: readonly string[] = [
  'then',
  'toJSON',
  'asymmetricMatch',
  'onModuleInit',
  'onApplicationBootstrap',
  'onModuleDestroy',
  'beforeApplicationShutdown',
  'onApplicationShutdown',
] satisfies ProbedName[];

function methodsOf(invoke: Invoke): SwarmApp['calls'] {
  const get = (target: object, name: string | symbol): unknown =>
    typeof name === 'symbol' || name in target || PROBED_NAMES.includes(name) || !FUNCTION_NAME.test(name)
      ? Reflect.get(target, name)
      : invoke.bind(undefined, name);
  return new Proxy<SwarmApp['calls']>({}, { get });
}

/** Returns the calls and queries of an application. `execute` runs them on a swarm, or in the test kit. */
export function appFunctions<Module extends AppModule>(
  app: string,
  owner: 'app' | 'testApp',
  execute: Execute,
): Omit<SwarmApp<Module>, 'watch'> {
  checkedRequest({ op: 'get_app', app });
  const invoker =
    (op: Op): Invoke =>
    async (name, input, options = {}, ...surplus: []) => {
      if (op === 'call_app') checkOptions(`${owner}.call`, options, surplus);
      else checkOptions(`${owner}.query`, options as CallOptions, surplus);
      const { idempotencyKey, ...limits } = options;
      const request = { op, app, function: name, input: inputText(input), idempotency_key: idempotencyKey };
      return JSON.parse((await execute(request, limits)).output) as unknown;
    };
  const call = invoker('call_app');
  const query = invoker('query_app');
  const untyped: Omit<SwarmApp, 'watch'> = {
    name: app,
    calls: methodsOf(call),
    queries: methodsOf(query),
    call,
    query,
  };
  return untyped as unknown as SwarmApp<Module>;
}
