import { type Request } from '@concordat/protocol';
import { type CodeRequest, isFailure, readStateRequest, type Result, runsCode } from '@concordat/shared-state';
import { type CallWindows } from '../load/call-windows';

export type Content = Pick<Request, 'category' | 'value'>;

const parsed = new WeakMap<Content, CodeRequest>();

/** Parses a request if it runs a function of an application. Canonical JSON has only one spelling for a field. */
export function codeRequestOf(content: Content): CodeRequest | undefined {
  const { category, value } = content;
  if (category !== 'state' || !Buffer.from(value.buffer, value.byteOffset, value.length).includes('"function":'))
    return undefined;
  const request = parsed.get(content) ?? readStateRequest(value);
  if (isFailure(request) || !runsCode(request)) return undefined;
  parsed.set(content, request);
  return request;
}

const hasRun = (result: Result | null | undefined): boolean =>
  result !== null &&
  result !== undefined &&
  (isFailure(result) ? result.error === 'APP_ERROR' || result.error === 'APP_LIMIT' : 'output' in result);

/** Returns the field `parallel_calls` of a response. Only a client that may run a function learns of its cost. */
export function parallelCalls(
  windows: CallWindows,
  requests: readonly Content[],
  results: readonly (Result | null)[],
): { readonly parallel_calls?: readonly number[] } {
  if (!results.some(hasRun)) return {};
  const calls = requests.map((request, index) => (hasRun(results[index]) ? codeRequestOf(request) : undefined));
  return { parallel_calls: calls.map((call) => (call === undefined ? 0 : windows.placesFor(call))) };
}
