import { verifyDecision, type DecisionVerdict } from '@concordat/client/browser';
import type { ask } from '../feed/requests';
import { trustFor } from './trust';

/** Fetches the epochs that a certificate needs, and verifies its every hash and signature in the browser. */
export async function verify(
  certificate: Readonly<Record<string, unknown>> | undefined,
  askServer: typeof ask,
): Promise<{ readonly verdict: DecisionVerdict; readonly tookMs: number }> {
  const trust = await trustFor(certificate, askServer);
  const startMs = performance.now();
  const verdict = verifyDecision(certificate, ...trust);
  return { verdict, tookMs: performance.now() - startMs };
}
