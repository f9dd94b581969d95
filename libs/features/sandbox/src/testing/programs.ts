import { CallStore, type Program, type Sandbox, type SandboxCall, type SandboxStore } from '@concordat/shared-state';
import { SANDBOX_LIMITS, type LimitName } from '../limits';
import { quickJsSandbox } from '../quickjs-sandbox';

/** The sandbox uses the hash only as a key, so the code can take its place. */
export const programOf = (code: string): Program => ({ code, sha256: code });

/** Returns a module whose call `f` has this body. The body starts on line 2. */
export const withCall = (body: string, topLevel = ''): Program =>
  programOf(`${topLevel}; export const calls = { f(input, { store, caller, time }) {\n${body}\n} };`);

export const COUNTER = withCall("const n = (store.get('n') ?? 0) + 1; store.put('n', n); return n;");
export const CALL: SandboxCall = { kind: 'calls', name: 'f', input: '{}', caller: 'alice', time: 86_400_000 };

export const emptyStore = (): CallStore => new CallStore({ get: () => undefined, entries: () => [] }, true);

export const run = (program: Program, store: SandboxStore = emptyStore()): ReturnType<Sandbox['run']> =>
  quickJsSandbox.run(program, CALL, store);

export const appError = (reason: string, params: object = {}): object => ({ error: 'APP_ERROR', reason, params });
export const overLimit = (limit: LimitName): object => ({
  error: 'APP_LIMIT',
  params: { limit, max: SANDBOX_LIMITS[limit] },
});

export const inVersion2 = (program: Program): Program => ({ ...program, sandbox: 2 });

/** Runs a call with this body in version 2. */
export const run2 = (body: string, topLevel = '', input = '{}'): ReturnType<Sandbox['run']> =>
  quickJsSandbox.run(inVersion2(withCall(body, topLevel)), { ...CALL, input }, emptyStore());
