import { type ClockPort } from '@concordat/replica-host';

/** Notices that follow another within so long wait for the end of that time. */
const INTERVAL_MS = 50;

/**
 * Paces `event.decided` (Spec §13.4): each write to the broker wakes it and every subscriber. The first notice after a calm
 * leaves at once, those of a busy member together and in their order.
 */
export class DecidedNotices<Notice> {
  /** Bounded by what a member can execute in one interval. */
  private readonly waiting: Notice[] = [];
  private cancel: (() => void) | undefined;

  constructor(
    private readonly publish: (notice: Notice) => void,
    private readonly clock: Pick<ClockPort, 'setTimer'>,
  ) {}

  add(notice: Notice): void {
    this.waiting.push(notice);
    if (this.cancel === undefined) this.onInterval();
  }

  /** Publishes what waits, now: before the member stops, and before an event that must not overtake it. */
  flush(): void {
    this.cancel?.();
    this.cancel = undefined;
    for (const notice of this.waiting.splice(0)) this.publish(notice);
  }

  private readonly onInterval = (): void => {
    const isBusy = this.waiting.length > 0;
    this.flush();
    if (isBusy) this.cancel = this.clock.setTimer(this.onInterval, INTERVAL_MS);
  };
}
