import { type ProblemCode } from '@concordat/api';

/** A condition that stops a process from working, or soon will, and that an operator must correct. */
export interface Problem {
  readonly code: ProblemCode;
  /** Must stay the same while the condition lasts, because each new message is logged. */
  readonly message: string;
}

/** Returns the current problems of one kind. It is called for each health request, so it must be fast. */
export type ProblemSource = () => readonly Problem[];

interface ProblemLogger {
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
}

/** Collects the problems of a process for its log and its API. Problems only explain: no decision depends on them. */
export class Problems {
  private readonly sources: ProblemSource[] = [];
  private logged: readonly Problem[] = [];

  constructor(private readonly logger: ProblemLogger) {}

  add(source: ProblemSource): void {
    this.sources.push(source);
  }

  current(): readonly Problem[] {
    return this.sources.flatMap((source) => source());
  }

  /** Logs the problems that began or ended since the last call. One that only has a new message has not ended. */
  logChanges(): void {
    const current = this.current();
    const begun = without(current, this.logged);
    for (const { code, message } of without(this.logged, current))
      if (!begun.some((each) => each.code === code)) this.logger.info({ code, problem: message }, 'a problem ended');
    for (const { code, message } of begun) this.logger.warn({ code, problem: message }, 'a problem needs attention');
    this.logged = current;
  }
}

const without = (problems: readonly Problem[], others: readonly Problem[]): readonly Problem[] =>
  problems.filter(({ message }) => !others.some((other) => other.message === message));
