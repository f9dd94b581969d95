import { causesOf, isTransient, isTransientInDatabase, isWriteForbidden } from './database-errors';

type Listen = (event: string, listener: (error: unknown) => void) => unknown;

/** A `pg` client emits its connection errors, and its `connection` emits the errors that the server sends. */
interface Emitter {
  readonly on?: Listen;
  readonly off?: Listen;
  readonly connection?: Emitter;
}

const ownFailures = new WeakMap<object, boolean>();

/** Returns whether an effect threw this error because the store's own transaction had a transient failure. */
export const isOwnFailure = (error: unknown): boolean => ownFailures.get(error as object) === true;

/**
 * Runs an effect, and classifies its error for {@link isOwnFailure}. A code or message is no evidence, because a bank or
 * another database sends the same ones. Either the transaction's connection has emitted the error, or it is a database
 * error and `isIntact` shows that the transaction was aborted.
 */
export async function classifyingFailure<T>(
  transaction: unknown,
  effect: () => Promise<T>,
  isIntact: () => Promise<boolean>,
): Promise<T> {
  const client = transaction as Emitter | null | undefined;
  const emitted = new WeakSet<object>();
  const listener = (error: unknown): void => void emitted.add(Object(error) as object);
  const listen = (method: 'on' | 'off'): void => {
    if (typeof client?.off !== 'function' || typeof client.connection?.off !== 'function') return;
    client[method]?.('error', listener);
    client.connection[method]?.('errorMessage', listener);
  };
  listen('on');
  try {
    return await effect();
  } catch (thrown) {
    const isOwn =
      causesOf(thrown).some((cause) => emitted.has(cause) && isTransient(cause)) ||
      (isTransientInDatabase(thrown) && !(await isIntact().catch(() => false)));
    // The store has already written in this transaction, so only the effect can have made it read-only.
    ownFailures.set(Object(thrown) as object, isOwn && !isWriteForbidden(thrown));
    throw thrown;
  } finally {
    listen('off');
  }
}
