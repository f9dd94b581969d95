/**
 * Why a process may be on the wrong server.
 *
 * - `cut-off`: it does not reach the members that it needs.
 * - `stalled`: it reaches them, but its own waiting work is not decided.
 * - `reported`: nothing is decided, and another member claims to have waiting work. The claim may be false.
 */
export type Trouble = 'cut-off' | 'stalled' | 'reported';

/** A request to compare the servers. */
export interface Survey {
  /** The trouble that the process has now, or with `isReturn` the one for which it left its own server. */
  readonly trouble: Trouble;
  /** The process has no trouble, and checks whether its own server works again. */
  readonly isReturn: boolean;
  /** No other survey has ended since the trouble began. */
  readonly isFirst: boolean;
  /** Switches since the trouble began. */
  readonly switches: number;
}

/** The result of a survey. */
export interface Findings {
  /** Higher is better. Servers that could not be reached are missing. */
  readonly scores: ReadonlyMap<string, number>;
  /** The scores do not explain the trouble, so an equally good server is worth a try. */
  readonly isUnexplained: boolean;
}

/** What the choice depends on. */
export interface ServerChoiceOptions {
  /** The server that the process prefers. */
  readonly own: string;
  /** Trouble must last this long before the first survey; up to twice as long with jitter. */
  readonly patienceMs: number;
  /** Trouble must last this long before a switch without evidence; up to twice as long with jitter. */
  readonly guessAfterMs: number;
  /** Uniform in [0, 1). */
  readonly random: () => number;
}

/** Longest pause between two surveys while trouble lasts, before jitter. */
const SURVEY_PAUSE_MAX_MS = 2_500;
/** Switches within one trouble that follow each other without a growing pause. */
const QUICK_SWITCHES = 4;
/** Guesses until the process has had no trouble for CALM_MS. Faulty members can cause trouble, but no evidence against a working server. */
export const GUESSES_MAX = 6;
const RETURN_PAUSE_MS = 4_000;
/** A survey cannot show that the own server has recovered from a fault that no survey found. */
const RETURN_PAUSE_AFTER_GUESS_MS = 60_000;
const PAUSE_MAX_MS = 600_000;
export const CALM_MS = 600_000;

const doubled = (baseMs: number, times: number): number => Math.min(PAUSE_MAX_MS, baseMs * 2 ** Math.max(0, times));

interface Episode {
  readonly trouble: Trouble;
  surveys: number;
  switches: number;
  guessAtMs: number;
}

/** Decides when a process compares its NATS servers, and when it switches. It has no clock and does no I/O. */
export class ServerChoice {
  private episode: Episode | undefined;
  private surveyAtMs = 0;
  private troubleSeenMs = -Infinity;
  private guesses = 0;
  /** Times that the process has left its own server since the last calm period. */
  private departures = 0;
  private leftFor: Trouble = 'cut-off';
  private returnAtMs = 0;
  private wasAway = false;

  constructor(private readonly options: ServerChoiceOptions) {}

  /** Takes the present state. Returns the survey that is due, if any. */
  observe(nowMs: number, current: string, trouble: Trouble | undefined): Survey | undefined {
    const isAway = current !== this.options.own;
    if (isAway && !this.wasAway) this.returnAtMs = Math.max(this.returnAtMs, nowMs + this.jittered(RETURN_PAUSE_MS));
    this.wasAway = isAway;
    if (trouble === undefined) return this.observeCalm(nowMs, isAway);
    if (this.episode?.trouble !== trouble) {
      this.episode = { trouble, surveys: 0, switches: 0, guessAtMs: nowMs + this.jittered(this.options.guessAfterMs) };
      this.surveyAtMs = nowMs + this.jittered(this.options.patienceMs);
    }
    if (nowMs < this.surveyAtMs) return undefined;
    this.troubleSeenMs = nowMs;
    const { surveys, switches } = this.episode;
    return { trouble, isReturn: false, isFirst: surveys + switches === 0, switches };
  }

  /** Takes the findings of a survey. Returns the server to switch to, if any. */
  conclude(nowMs: number, current: string, survey: Survey, findings: Findings): string | undefined {
    if (survey.isReturn) return this.concludeReturn(nowMs, current, findings);
    const { episode } = this;
    if (episode?.trouble !== survey.trouble) return undefined;
    const { patienceMs, guessAfterMs } = this.options;
    episode.surveys += 1;
    const pauseMs = Math.min(patienceMs * episode.surveys, Math.max(patienceMs, SURVEY_PAUSE_MAX_MS));
    this.surveyAtMs = nowMs + this.jittered(pauseMs);
    const best = this.bestOther(current, findings);
    if (best === undefined) return undefined;
    const here = findings.scores.get(current) ?? 0;
    const isBetter = best.score > here;
    const mayGuess = findings.isUnexplained && nowMs >= episode.guessAtMs && this.guesses < GUESSES_MAX;
    if (!isBetter && !(mayGuess && best.score >= here)) return undefined;
    if (!isBetter) this.guesses += 1;
    episode.switches += 1;
    episode.surveys = 0;
    episode.guessAtMs = nowMs + this.jittered(guessAfterMs);
    this.surveyAtMs = nowMs + this.jittered(doubled(patienceMs, episode.switches - QUICK_SWITCHES));
    if (current === this.options.own) this.leaveOwn(nowMs, survey.trouble, isBetter);
    return best.server;
  }

  private observeCalm(nowMs: number, isAway: boolean): Survey | undefined {
    this.episode = undefined;
    if (!isAway && nowMs - this.troubleSeenMs >= CALM_MS) {
      this.departures = 0;
      this.leftFor = 'cut-off';
    }
    if (nowMs - this.troubleSeenMs >= CALM_MS) this.guesses = 0;
    return isAway && nowMs >= this.returnAtMs
      ? { trouble: this.leftFor, isReturn: true, isFirst: false, switches: 0 }
      : undefined;
  }

  private concludeReturn(nowMs: number, current: string, { scores }: Findings): string | undefined {
    const { own } = this.options;
    this.returnAtMs = nowMs + this.jittered(RETURN_PAUSE_MS);
    const there = scores.get(own) ?? 0;
    return this.episode === undefined && there > 0 && there >= (scores.get(current) ?? 0) ? own : undefined;
  }

  /** Each departure doubles the time away, so a server that only looks healthy costs less and less. */
  private leaveOwn(nowMs: number, trouble: Trouble, hasEvidence: boolean): void {
    const baseMs = hasEvidence ? RETURN_PAUSE_MS : RETURN_PAUSE_AFTER_GUESS_MS;
    this.returnAtMs = nowMs + this.jittered(doubled(baseMs, this.departures));
    this.departures += 1;
    this.leftFor = trouble;
  }

  /** Among the best: the own server, or else a random one. */
  private bestOther(current: string, { scores }: Findings): { server: string; score: number } | undefined {
    const others = [...scores].filter(([server]) => server !== current);
    const score = Math.max(...others.map(([, each]) => each));
    const best = others.filter(([, each]) => each === score).map(([server]) => server);
    const { own, random } = this.options;
    const server = best.includes(own) ? own : best[Math.floor(random() * best.length)];
    return server === undefined ? undefined : { server, score };
  }

  private jittered(ms: number): number {
    return ms * (1 + this.options.random());
  }
}
