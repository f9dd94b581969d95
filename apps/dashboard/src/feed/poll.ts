/** What is asked again and again. */
export interface Poll<T> {
  readonly ask: () => Promise<T>;
  readonly onAnswer: (answer: T) => void;
  readonly onFailure: (thrown: unknown) => void;
  /** Nothing is asked while it is. */
  readonly isHidden: () => boolean;
}

const EVERY_MS = 1_000;

/** Asks now, and a second after each answer, until the result is called. An answer that comes after that is dropped: it is to an old question. */
export function poll<T>({ ask, onAnswer, onFailure, isHidden }: Poll<T>): () => void {
  let hasEnded = false;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const look = async (): Promise<void> => {
    const [outcome] = await Promise.allSettled(isHidden() ? [] : [ask()]);
    if (hasEnded) return;
    timer = setTimeout(() => void look(), EVERY_MS);
    if (outcome?.status === 'fulfilled') onAnswer(outcome.value);
    if (outcome?.status === 'rejected') onFailure(outcome.reason);
  };
  void look();
  return () => {
    hasEnded = true;
    clearTimeout(timer);
  };
}
