/** Tracks recent countermeasures, so that none is repeated before its cool-down has ended. */
export class CoolDowns {
  private readonly untilMs = new Map<string, number>();

  constructor(private readonly monotonicMs: () => number) {}

  /** The names of the countermeasures that are currently cooling down. */
  get names(): readonly string[] {
    this.forget();
    return [...this.untilMs.keys()];
  }

  /** Starts a cool-down and returns true. Returns false if the cool-down is already running. */
  begin(name: string, forMs: number): boolean {
    this.forget();
    if (this.untilMs.has(name)) return false;
    this.untilMs.set(name, this.monotonicMs() + forMs);
    return true;
  }

  /** Makes the cool-down end after `forMs`, so that a failed countermeasure can be retried sooner. */
  shorten(name: string, forMs: number): void {
    this.untilMs.set(name, this.monotonicMs() + forMs);
  }

  end(name: string): void {
    this.untilMs.delete(name);
  }

  private forget(): void {
    const now = this.monotonicMs();
    for (const [name, until] of this.untilMs) if (until <= now) this.untilMs.delete(name);
  }
}
