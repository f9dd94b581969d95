import { unlessAborted } from '../swarm/waiting';

/** Runs the calls of one key one after the other, in the order of their arrival. */
export class Turns<Key> {
  private readonly tails = new Map<Key, Promise<unknown>>();

  /** `signal` ends only the wait for earlier calls: a call that has no need to wait runs in any case. */
  async run<T>(key: Key, work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    const earlier = this.tails.get(key);
    const release = (): void => {
      if (this.tails.get(key) === tail) this.tails.delete(key);
    };
    const turn = earlier === undefined ? Promise.resolve() : unlessAborted(earlier, signal);
    // Released before the caller goes on, so that its next call finds nothing to wait for.
    const call = turn.then(() => work().finally(release));
    // A call that gave up keeps its place until the earlier ones have ended.
    const tail: Promise<void> = Promise.allSettled([earlier, call]).then(release);
    this.tails.set(key, tail);
    return call;
  }
}
