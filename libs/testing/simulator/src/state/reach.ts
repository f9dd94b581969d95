/** Statistics of the shared state in one schedule. */
export interface StateFigures {
  /** The number of key operations that got a response. `unknown` counts those that did not. */
  readonly answered: number;
  readonly unknown: number;
  /** The number of times that a client acquired the lock. */
  readonly holds: number;
  readonly staleWrites: number;
  readonly expiries: number;
  readonly keptAlive: number;
  readonly withheld: number;
  readonly pagedTakeovers: number;
  readonly wrongPages: number;
  /** The depth of the page tree. */
  readonly levels: number;
  /** The highest epoch that any correct member reached. */
  readonly epochs: number;
}

/** Statistics summed over the schedules with shared state. */
export interface StateSwept {
  /** The number of key operations that got a response. `unknown` counts those that did not. */
  answered: number;
  unknown: number;
  /** The number of times that a client acquired the lock. */
  holds: number;
  /** The number of schedules in which the members expired a lease. */
  expired: number;
  /** The number of keep-alives that a quorum acknowledged. */
  acknowledged: number;
  /** The number of keep-alives that a Byzantine member withheld from a correct member, and delivered later. */
  withheld: number;
  /** The number of schedules in which the resource rejected a paused holder's stale fence. */
  fenced: number;
  /** The number of schedules in which a member fetched pages and installed a snapshot. */
  paged: number;
  /** The number of schedules in which a member rejected a Byzantine member's pages. */
  misled: number;
  /** The number of schedules in which the page tree had at least three levels. */
  deep: number;
  /** The number of schedules in which an epoch ended. */
  crossed: number;
}

const NO_STATE: StateSwept = {
  answered: 0,
  unknown: 0,
  holds: 0,
  expired: 0,
  acknowledged: 0,
  withheld: 0,
  fenced: 0,
  paged: 0,
  misled: 0,
  deep: 0,
  crossed: 0,
};

/** Converts the statistics of one schedule to counts that can be summed. */
export function stateSweptOf(state?: StateFigures): StateSwept {
  if (state === undefined) return NO_STATE;
  return {
    answered: state.answered,
    unknown: state.unknown,
    holds: state.holds,
    expired: Number(state.expiries > 0),
    acknowledged: state.keptAlive,
    withheld: state.withheld,
    fenced: Number(state.staleWrites > 0),
    paged: Number(state.pagedTakeovers > 0),
    misled: Number(state.wrongPages > 0),
    deep: Number(state.levels >= 3),
    crossed: Number(state.epochs > 0),
  };
}
