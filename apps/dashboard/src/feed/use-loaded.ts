import { useEffect, useState } from 'preact/hooks';

/** The outcome of loading data. Both fields are undefined while the load is in progress. */
export interface Loaded<T> {
  readonly value?: T;
  readonly failure?: Error;
}

/** Loads data that does not change, and loads it again only if one of `inputs` changes or `retry` is called. */
export function useLoaded<T>(
  load: () => Promise<T>,
  inputs: readonly unknown[],
): Loaded<T> & { readonly retry: () => void } {
  const [attempt, setAttempt] = useState(0);
  const name = JSON.stringify([attempt, inputs]);
  const [loaded, setLoaded] = useState<Loaded<T> & { readonly name: string }>();
  useEffect(() => {
    let isCurrent = true;
    load().then(
      (value) => isCurrent && setLoaded({ name, value }),
      (thrown: unknown) => isCurrent && setLoaded({ name, failure: thrown as Error }),
    );
    return () => void (isCurrent = false);
  }, [name]);
  return { ...(loaded?.name === name && loaded), retry: () => setAttempt(attempt + 1) };
}
