import { DAY_MS } from '@concordat/protocol';
import type { AdmittedClient } from './types';

/** How long before a client's expiry members and commands warn of it. Execution does not depend on this value. */
export const EXPIRY_NOTICE_DAYS = 7;

/** Returns true if a client is still admitted at `time`, but expires within the notice period. */
export function expiresSoon({ state, expires_at: expiresAt }: AdmittedClient, time: number): boolean {
  if (state !== 'admitted' || expiresAt === null) return false;
  return expiresAt > time && expiresAt - time <= EXPIRY_NOTICE_DAYS * DAY_MS;
}
