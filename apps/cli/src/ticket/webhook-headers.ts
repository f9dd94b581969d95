import { createHmac, createSecretKey, type KeyObject } from 'node:crypto';
import { readText, usageError } from '@concordat/tooling';
import { type Session } from '../session';

/** The environment variable with the webhook's secret. */
export const SECRET_SETTING = 'CONCORDAT_WEBHOOK_SECRET';

const SECRET_PREFIX = /^whsec_/;
/** The key sizes that Standard Webhooks specifies. */
const KEY_BYTES = { min: 24, max: 64 };
const FILE_BYTES_MAX = 4096;

/** Reads the webhook's secret, if there is one. Throws a CliError that does not quote the secret if it is invalid. */
export function readSigningKey(file: string | undefined, session: Pick<Session, 'setting'>): KeyObject | undefined {
  // The error for a missing file would print its name.
  if (file !== undefined && /^whsec_[\w+/=]{32,}$/.test(file))
    throw usageError(`--webhook-secret-file needs a file, not the secret itself. You can also set ${SECRET_SETTING}.`);
  const secret = file === undefined ? session.setting(SECRET_SETTING) : readText(file, 'secret file', FILE_BYTES_MAX);
  if (secret === undefined) return undefined;
  // `openssl rand -base64 64` prints two lines.
  const encoded = secret.replace(/\s/g, '').replace(SECRET_PREFIX, '');
  const key = Buffer.from(encoded, 'base64');
  if (!/^[A-Za-z0-9+/]+={0,2}$/.test(encoded) || key.length < KEY_BYTES.min || key.length > KEY_BYTES.max)
    throw usageError(
      `the secret in ${file ?? SECRET_SETTING} must be whsec_ followed by ${KEY_BYTES.min} to ${KEY_BYTES.max} bytes in base64: create one with \`echo "whsec_$(openssl rand -base64 32)"\`.`,
    );
  return createSecretKey(key);
}

/** Returns the Standard Webhooks headers for one attempt. Without a key, they contain no signature. */
export function webhookHeaders(
  id: string,
  body: string,
  key: KeyObject | undefined,
  nowMs = Date.now(),
): Record<string, string> {
  const timestamp = String(Math.floor(nowMs / 1000));
  const headers = { 'webhook-id': id, 'webhook-timestamp': timestamp };
  if (key === undefined) return headers;
  const signature = createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64');
  return { ...headers, 'webhook-signature': `v1,${signature}` };
}
