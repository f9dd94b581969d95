import type { PostgresConnection } from './postgres-table';

/**
 * The settings on which the store's statements depend, in this transaction or in later ones on the same connection.
 * Setting `session_authorization` resets `role`, so it comes first.
 */
const SETTINGS = [
  'session_authorization',
  'role',
  'search_path',
  'client_encoding',
  'synchronous_commit',
  'row_security',
  'default_transaction_read_only',
  'default_transaction_isolation',
  'statement_timeout',
  'lock_timeout',
  'transaction_timeout',
  'idle_in_transaction_session_timeout',
  'idle_session_timeout',
];

/** Reads the settings as hexadecimal JSON, which is the same in every client encoding. */
const SAVE = `SELECT encode(convert_to(json_object_agg(name, current_setting(name, true))::text, 'UTF8'), 'hex') AS saved
  FROM unnest('{${SETTINGS.join()}}'::text[]) AS name`;

/**
 * Deferred triggers belong to the effect, so they fire first, and as in a commit without a timeout. `remote_apply` is
 * kept because it is the strongest value of `synchronous_commit`.
 */
const restore = (saved: string): string => `SET statement_timeout = 0; SET CONSTRAINTS ALL IMMEDIATE;
  SELECT set_config(key, value, false) FROM json_each_text(convert_from(decode('${saved}', 'hex'), 'UTF8')::json)
  WHERE current_setting(key, true) NOT IN (value, 'remote_apply')`;

/** Runs an effect in the open transaction, and then restores the settings. If the effect throws, the rollback does so. */
export async function keepingSettings<T>(client: PostgresConnection, effect: () => Promise<T>): Promise<T> {
  const [{ saved }] = (await client.query(SAVE)).rows as [{ readonly saved: string }];
  await client.query('SAVEPOINT concordat_effect');
  const result = await effect();
  await client.query(restore(saved));
  // Only the end of a savepoint undoes READ ONLY. Otherwise leave the savepoint: the effect may have ended it already.
  const { rows } = await client.query("SELECT 1 WHERE current_setting('transaction_read_only') = 'on'");
  if (rows.length > 0) await client.query('RELEASE SAVEPOINT concordat_effect');
  return result;
}
