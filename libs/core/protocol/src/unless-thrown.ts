/** Returns the result of `attempt`, or undefined if it throws. Use it only where the cause does not matter. */
export function unlessThrown<T>(attempt: () => T): T | undefined {
  try {
    return attempt();
  } catch {
    return undefined;
  }
}

/** Like `unlessThrown`, but only for one class of errors. Any other error propagates. */
export function unlessError<T>(expected: new (...args: never[]) => Error, attempt: () => T): T | undefined {
  try {
    return attempt();
  } catch (error) {
    if (error instanceof expected) return undefined;
    throw error;
  }
}

/** Returns undefined if the text is not JSON. */
export const tryParseJson = (text: string): unknown => unlessThrown((): unknown => JSON.parse(text));
