/** A request to repeat, with its callbacks. */
export interface Poll<T> {
  readonly ask: () => Promise<T>;
  readonly onAnswer: (answer: T) => void;
  readonly onFailure: (thrown: unknown) => void;
  /** Polling pauses while this returns true. */
  readonly isHidden: () => boolean;
  /** The pause after a response. Default: one second. */
  readonly everyMs?: number;
  /** The pause after a failure. Default: `everyMs`. */
  readonly retryMs?: number;
}

const EVERY_MS = 1_000;

/**
 * Sends the request now, and again after each response and pause. Returns a function that stops polling; a response
 * that arrives afterwards is outdated and is dropped.
 */
export function poll<T>({
  ask,
  onAnswer,
  onFailure,
  isHidden,
  everyMs = EVERY_MS,
  retryMs = everyMs,
}: Poll<T>): () => void {
  let hasEnded = false;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const look = async (): Promise<void> => {
    const [outcome] = await Promise.allSettled(isHidden() ? [] : [ask()]);
    if (hasEnded) return;
    timer = setTimeout(() => void look(), outcome?.status === 'rejected' ? retryMs : everyMs);
    if (outcome?.status === 'fulfilled') onAnswer(outcome.value);
    if (outcome?.status === 'rejected') onFailure(outcome.reason);
  };
  void look();
  return () => {
    hasEnded = true;
    clearTimeout(timer);
  };
}
