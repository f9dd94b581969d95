import { isRecord } from '@concordat/protocol';
import { isRejectionCode, showsUnknownOutcome } from '../tool-errors';
import { errorOf, type Fields, fieldsOf, itemsOf, type Reply, resultOf } from './json-rpc';
import { UpstreamError } from './upstream';

/** A failure for which the server has sent a reply. */
export class ReplyError extends UpstreamError {
  constructor(
    message: string,
    mayHaveRun: boolean,
    /** The server's own words. They may quote arguments or credentials, so only the host receives them. */
    readonly serverText: string,
  ) {
    super(message, mayHaveRun);
  }
}

function errorText(reply: Reply): string {
  const { message, data } = errorOf(reply);
  const { content, structuredContent } = resultOf(reply);
  const parts = [message, data, ...itemsOf(content).map((block) => fieldsOf(block)['text']), structuredContent];
  return parts.flatMap((part) => (typeof part === 'string' ? part : part ? JSON.stringify(part) : [])).join('\n');
}

function errorSummary(reply: Reply): string {
  const { code } = errorOf(reply);
  return `the MCP server responded with ${typeof code === 'number' ? `error ${code}` : 'an invalid error'}`;
}

const isFinalResult = ({ resultType = 'complete', isError }: Fields): boolean =>
  resultType === 'complete' && typeof (isError ?? false) === 'boolean';

/** Throws if the reply is an error that, by the user's declaration, the server sends only before it runs a tool. */
export function checkRefusal(reply: Reply, refusalCodes: readonly number[]): void {
  const { code } = errorOf(reply);
  if (typeof code === 'number' && code < 0 && refusalCodes.includes(code))
    throw new ReplyError(errorSummary(reply), false, errorText(reply));
}

/**
 * Returns the outcome that the last reply of a run shows, and throws if it shows none. A rejection is `failed` and not
 * `no_effect`, because the SDKs also use its codes after a run.
 */
export function outcomeOfReply(reply: Reply): 'done' | 'failed' {
  if (reply.field === 'result') {
    const result: unknown = JSON.parse(reply.text);
    if (!isRecord(result) || !isFinalResult(result))
      throw new UpstreamError('the MCP server responded without a valid result', true);
    if (result['isError'] !== true) return 'done';
  }
  const text = errorText(reply);
  if (reply.field === 'error' && !isRejectionCode(errorOf(reply)['code']))
    throw new ReplyError(errorSummary(reply), true, text);
  if (showsUnknownOutcome(text)) throw new ReplyError("the tool's error does not show how the call ended", true, text);
  return 'failed';
}
