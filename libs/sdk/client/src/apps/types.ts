import type { AppClients } from '@concordat/shared-state';
import type { CallOptions, WatchOptions } from '../state/types';

/** The data of one application, as its functions see it. Values are JSON, and each read returns a new copy. */
export interface AppStore<Value = unknown> {
  /** Returns the key's value, or undefined if the key does not exist. */
  get(key: string): Value | undefined;
  /** Writes a key. */
  put(key: string, value: Value): void;
  /** Deletes a key, and returns true if it existed. */
  delete(key: string): boolean;
  /** Returns up to `limit` entries with the prefix that follow the key `after`, sorted by their UTF-8 bytes. */
  list(
    prefix?: string,
    options?: { readonly after?: string | undefined; readonly limit?: number | undefined },
  ): { key: string; value: Value }[];
}

/** The second argument of an application's queries. `Value` is the type of the stored values. */
export interface QueryContext<Value = unknown> {
  /** The application's data. */
  readonly store: Pick<AppStore<Value>, 'get' | 'list'>;
  /** The client's id, or null for a client without a key. In a query, only a restricted client must prove its id. */
  readonly caller: string | null;
}

/** The second argument of an application's calls. `Value` is the type of the stored values. */
export interface CallContext<Value = unknown> {
  /** The application's data. A call that throws changes nothing. */
  readonly store: AppStore<Value>;
  /** The id of the client that signed the call, or null for a client without a key. */
  readonly caller: string | null;
  /** The log time, in milliseconds since 1970. */
  readonly time: number;
}

/** The exports of an application. */
export interface AppModule {
  /** The functions that may write. */
  readonly calls?: object;
  /** The functions that only read. */
  readonly queries?: object;
}

/** A module whose functions are not known to the compiler. */
export type UntypedModule = Record<keyof AppModule, Record<string, (input: unknown) => unknown>>;

type Json = string | number | boolean | null | undefined | readonly Json[] | { readonly [key: string]: Json };

type AfterJson<T> = T extends Json
  ? T
  : T extends { toJSON(): infer Replaced }
    ? Replaced
    : T extends object
      ? { [Key in keyof T]: AfterJson<T[Key]> }
      : T;

/** The value that a client receives if a function returns `T`. */
export type AppOutput<T> = unknown extends T ? T : T extends ReturnType<() => void> ? null : AfterJson<T>;

type OutputOf<F> = F extends (...args: never) => infer Result ? AppOutput<Result> : never;

/** The options of an application's call. */
export interface AppCallOptions extends CallOptions {
  /**
   * Names the call, in 1 to 512 bytes. For 24 hours, a repeat by the same client returns the first result, so the client
   * retries by itself until the timeout. Another function or input gives `KEY_REUSED`. Requires a stored signing key,
   * unless the client is `unverified`.
   */
  readonly idempotencyKey?: string | undefined;
}

/** The input is optional if the function ignores it, or accepts the default `{}`. */
type ArgumentsOf<F, Options> = F extends (input: infer Input, context: never) => unknown
  ? true extends (undefined extends Input ? true : never) | (Record<string, never> extends Input ? true : never)
    ? [input?: Input, options?: Options]
    : [input: Input, options?: Options]
  : never;

type Exported<Module, Kind extends keyof AppModule> = Kind extends keyof Module ? Module[Kind] : object;

/** The names that the language, loggers, test frameworks and NestJS look up on any object. */
export type ProbedName =
  | 'then'
  | 'toJSON'
  | 'asymmetricMatch'
  | 'onModuleInit'
  | 'onApplicationBootstrap'
  | 'onModuleDestroy'
  | 'beforeApplicationShutdown'
  | 'onApplicationShutdown'
  | keyof typeof Object.prototype;

type Methods<Functions, Options = CallOptions> = {
  readonly [Name in keyof Functions as Exclude<Name, ProbedName>]: (
    ...args: ArgumentsOf<Functions[Name], Options>
  ) => Promise<OutputOf<Functions[Name]>>;
};

type ByName<Functions, Options = CallOptions> = <Name extends keyof Functions & string>(
  name: Name,
  ...args: ArgumentsOf<Functions[Name], Options>
) => Promise<OutputOf<Functions[Name]>>;

/** A change of an application's data. */
export interface AppChange {
  /** The revision of the change. All changes of one call have the same revision. */
  readonly revision: number;
  /** Whether the key was written or deleted. */
  readonly kind: 'put' | 'delete';
  /** The key, as the application names it. */
  readonly key: string;
  /** The new value, or undefined after a delete. */
  readonly value: unknown;
}

/**
 * One application, as `swarm.app` returns it. The input of a function is a JSON value, and `{}` by default.
 *
 * A function that throws or exceeds a limit changes nothing, and rejects with a `StateError` with the code `APP_ERROR`
 * or `APP_LIMIT`. After `UNKNOWN_OUTCOME`, a call may have been executed once: repeat it only if it has an
 * `idempotencyKey`.
 */
export interface SwarmApp<Module extends AppModule = UntypedModule> {
  /** The application's name. */
  readonly name: string;
  /** The calls as methods. Use `call` for a name with a meaning on every object, such as `then` or `toString`. */
  readonly calls: Methods<Exported<Module, 'calls'>, AppCallOptions>;
  /** The queries as methods, with the same exceptions as `calls`. */
  readonly queries: Methods<Exported<Module, 'queries'>>;
  /** Runs a call by name, and resolves with its result. */
  readonly call: ByName<Exported<Module, 'calls'>, AppCallOptions>;
  /** Runs a query by name, and resolves with its result. The read is linearizable. */
  readonly query: ByName<Exported<Module, 'queries'>>;
  /** Yields every change of the application's keys that start with `prefix`. It works like `state.watch`. */
  watch(prefix?: string, options?: Omit<WatchOptions, 'of'>): AsyncGenerator<AppChange, void, void>;
}

/** The options of `apps.deploy`. An upgrade replaces all terms, so an omitted term returns to its default. */
export interface DeployOptions extends CallOptions {
  /** The ids of the clients that may run calls, or `anybody`. */
  readonly callers: AppClients;
  /** The restricted clients that may read and watch the data, and run queries. Default: none. */
  readonly readers?: AppClients | undefined;
  /** The maximum stored size of the data. Default: 16 MiB. */
  readonly quotaBytes?: number | undefined;
  /** Lets one operator pause the application alone. Default: false. */
  readonly lonePause?: boolean | undefined;
  /** The version of the sandbox. Default: unchanged, or 2 for a new application. */
  readonly sandbox?: 1 | 2 | undefined;
}
