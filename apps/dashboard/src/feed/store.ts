import type { PageAnswer } from '../model/answers';
import { type History, withSample } from '../model/history';
import { isTooFast } from '../model/pace';
import { type Rounds, withFrame } from '../model/rounds';
import type { Connection } from '../model/situation';
import { steady, type SteadyStatus } from '../model/steady';
import { findServer, moveTo, takeCarried } from './elsewhere';
import { LiveStream } from './live-stream';
import { ask, Refused } from './requests';
import { currentTheme, setTheme } from './theme';

/** All state that the live page renders. */
export interface PageState {
  readonly connection: Connection;
  readonly answer: PageAnswer | undefined;
  /** Why the server refuses a valid token, such as that of a restricted client. */
  readonly forbidden?: string | undefined;
  readonly history: History;
  readonly rounds: Rounds;
  /** True if batches arrive too fast to show individually. */
  readonly isFast: boolean;
  /** The id of a proposal that has been waiting unusually long. */
  readonly stuck: string | undefined;
  /** The previous server, if the page moved here after losing its connection. */
  readonly movedFrom: string | undefined;
  /** Milliseconds since 1970. */
  readonly now: number;
}

const EVERY_MS = 1_000;
const HIDDEN_EVERY_MS = 10_000;
/** The connection counts as lost after this many consecutive failed requests. */
const LOST_AFTER = 2;
const STUCK_AFTER_MS = 2_500;

/** Keeps the page state up to date by polling the server and listening to its WebSocket. */
export class Store {
  state: PageState;
  private failures = 0;
  private status: SteadyStatus = { received: null, shown: null };
  private oldest: { readonly id: string; readonly since: number } | undefined;
  private last: { readonly sequence: number; readonly total: number; readonly at: number } | undefined;
  private isDrawing = false;
  private timer: ReturnType<typeof setTimeout> | undefined;
  private readonly stream = new LiveStream((frame) => {
    this.change({ rounds: withFrame(this.state.rounds, frame, performance.now()) });
  });

  constructor(private readonly draw: (state: PageState) => void) {
    const carried = takeCarried(location.hash);
    if (carried?.theme !== undefined) setTheme(carried.theme);
    this.state = {
      connection: 'connecting',
      answer: undefined,
      history: carried?.history ?? { samples: [] },
      rounds: [],
      isFast: false,
      stuck: undefined,
      movedFrom: carried?.from,
      now: Date.now(),
    };
  }

  /** Starts polling and opens the WebSocket. */
  start(): void {
    this.stream.open();
    void this.refresh();
    document.addEventListener('visibilitychange', () => {
      if (!document.hidden) void this.refresh();
    });
  }

  private async refresh(): Promise<void> {
    const startMs = performance.now();
    try {
      const received = await ask('get_page', {});
      this.status = steady(this.status, received.status);
      const answer = { ...received, status: this.status.shown };
      this.failures = 0;
      const now = Date.now();
      const isFast = this.isFast(answer, performance.now());
      this.stream.adapt(isFast);
      const history = withSample(this.state.history, answer, now);
      this.change({
        connection: 'connected',
        answer,
        history,
        now,
        isFast,
        ...(isFast ? { rounds: [] } : {}),
        stuck: this.stuckOne(answer, performance.now()),
      });
    } catch (thrown) {
      if (thrown instanceof Refused && (thrown.status === 401 || thrown.code === 'FORBIDDEN'))
        this.change({ connection: 'locked', forbidden: thrown.status === 401 ? undefined : thrown.message });
      else if (++this.failures >= LOST_AFTER) {
        this.change({ connection: 'lost', now: Date.now(), rounds: [] });
        await this.moveOn();
      }
    }
    this.refreshIn((document.hidden ? HIDDEN_EVERY_MS : EVERY_MS) - (performance.now() - startMs));
  }

  private isFast({ status, decisions }: PageAnswer, now: number): boolean {
    const { last } = this;
    if (status === null || decisions === null) return this.state.isFast;
    const [sequence, total] = [status.executed_sequence, decisions.total_decisions];
    this.last = { sequence, total, at: now };
    if (last === undefined || now <= last.at) return this.state.isFast;
    // Estimate the number of new non-empty batches. It can exceed neither the number of new batches, some of which are
    // empty, nor the number of new decisions.
    const batches = Math.min(sequence - last.sequence, total - last.total);
    return isTooFast(this.state.isFast, (batches * 1_000) / (now - last.at));
  }

  /** Returns the id of the oldest waiting proposal if it has stayed the oldest for STUCK_AFTER_MS. */
  private stuckOne({ status }: PageAnswer, now: number): string | undefined {
    const id = status?.oldest_waiting ?? undefined;
    if (id !== this.oldest?.id) this.oldest = id === undefined ? undefined : { id, since: now };
    return this.oldest !== undefined && now - this.oldest.since >= STUCK_AFTER_MS ? id : undefined;
  }

  private refreshIn(ms: number): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => void this.refresh(), Math.max(100, ms));
  }

  private async moveOn(): Promise<void> {
    const { answer, history } = this.state;
    if (answer === undefined) return;
    const url = await findServer(answer.elsewhere);
    if (url !== undefined) moveTo(url, { from: answer.served_by, theme: currentTheme(), history });
  }

  /** Updates the state, and renders at most once per animation frame. */
  private change(changed: Partial<PageState>): void {
    this.state = { ...this.state, ...changed };
    if (this.isDrawing) return;
    this.isDrawing = true;
    requestAnimationFrame(() => {
      this.isDrawing = false;
      this.draw(this.state);
    });
  }
}
