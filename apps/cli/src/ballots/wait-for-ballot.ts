import { setTimeout as pause } from 'node:timers/promises';
import { type AnswerOf } from '@concordat/api';
import { CliError, EXIT, type HttpApi } from '@concordat/tooling';

const STEP_MS = 500;

/**
 * Polls a ballot until `isReady` returns true, and passes every earlier state to `onState`. Rejects with a CliError on
 * timeout.
 */
export async function waitForBallot(
  api: Pick<HttpApi, 'call'>,
  id: string,
  isReady: (state: AnswerOf<'get_ballot'>) => boolean,
  { timeoutMs, onState }: { readonly timeoutMs: number; readonly onState: (state: AnswerOf<'get_ballot'>) => void },
): Promise<AnswerOf<'get_ballot'>> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const state = await api.call('get_ballot', { ballot: id });
    if (isReady(state)) return state;
    onState(state);
    if (performance.now() + STEP_MS > deadlineMs) {
      const message = `ballot ${id} still has the status "${state.status.replaceAll('_', ' ')}": retry later, or wait longer with --timeout.`;
      throw new CliError(EXIT.no, 'BALLOT_NOT_READY', message);
    }
    await pause(STEP_MS);
  }
}
