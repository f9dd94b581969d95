import { createContext } from 'preact';
import { useContext, useEffect, useRef, useState } from 'preact/hooks';
import { poll } from '../../feed/poll';
import { type Problem, problemOf } from '../model/problems';

const RETRY_MS = 3_000;

/** Receives every problem, so that the page can return to the sign-in screen when a session ends. */
export const OnProblem = createContext<(problem: Problem) => void>(() => undefined);

interface Loaded<T> {
  readonly value?: T | undefined;
  /** The failure of the latest attempt. `value` is then outdated. */
  readonly problem?: Problem;
}

/**
 * Loads a value repeatedly, and at once when the person returns to the tab. `reload` replaces the value, and discards
 * the responses that are on their way.
 */
export function useLoaded<T>(
  load: (last: T | undefined) => Promise<T>,
  everyMs: number,
): Loaded<T> & { readonly reload: (value: T | undefined) => void } {
  const onProblem = useContext(OnProblem);
  const [loaded, setLoaded] = useState<Loaded<T>>({});
  const [round, setRound] = useState(0);
  const stop = useRef<() => void>(undefined);
  const restart = (): void => {
    stop.current?.();
    setRound((count) => count + 1);
  };
  useEffect(() => {
    let { value } = loaded;
    stop.current = poll({
      ask: () => load(value),
      onAnswer(answer) {
        value = answer;
        setLoaded({ value });
      },
      onFailure(thrown) {
        const problem = problemOf(thrown);
        setLoaded({ value, problem });
        onProblem(problem);
      },
      isHidden: () => document.hidden,
      everyMs,
      retryMs: RETRY_MS,
    });
    document.addEventListener('visibilitychange', restart);
    return () => {
      stop.current?.();
      document.removeEventListener('visibilitychange', restart);
    };
  }, [round]);
  const reload = (value: T | undefined): void => {
    setLoaded({ value });
    restart();
  };
  return { ...loaded, reload };
}

interface Task {
  readonly isBusy: boolean;
  readonly problem?: Problem;
  readonly run: (task: () => Promise<void>) => void;
}

/** Runs one task at a time, because a double tap would cancel the first passkey prompt. */
export function useTask(): Task {
  const onProblem = useContext(OnProblem);
  const [state, setState] = useState<Omit<Task, 'run'>>({ isBusy: false });
  const run: Task['run'] = (task) => {
    if (state.isBusy) return;
    setState({ isBusy: true });
    task().then(
      () => setState({ isBusy: false }),
      (thrown: unknown) => {
        const problem = problemOf(thrown);
        setState({ isBusy: false, problem });
        onProblem(problem);
      },
    );
  };
  return { ...state, run };
}
