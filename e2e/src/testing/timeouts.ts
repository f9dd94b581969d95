/** The deadline of one request. It ends a test that hangs, and is far too long to measure speed. */
export const REQUEST_TIMEOUT_MS = 60_000;

const PHASE_TIMEOUT_MS = '10000';

/**
 * Settings with which a slow machine causes no view change. The heartbeat interval keeps its default, because it also
 * paces start-up, retransmission and catching up.
 */
export const GENEROUS_TIMEOUTS = {
  PHASE_TIMEOUT_MS,
  VIEW_CHANGE_TIMEOUT_MS: '10000',
  VIEW_CHANGE_TIMEOUT_MAX_MS: '20000',
  DRAIN_TIMEOUT_MS: '20000',
  DETECT_PATIENCE_MS: PHASE_TIMEOUT_MS,
};

/**
 * The suites of upgrades stop the leader, so the members must replace it well within a request's timeout. An unplanned
 * view change fails no test. The drain keeps its generous timeout, so that a stopping member drops no request.
 */
export const UPGRADE_TIMEOUTS = {
  PHASE_TIMEOUT_MS: '2000',
  VIEW_CHANGE_TIMEOUT_MS: '4000',
  VIEW_CHANGE_TIMEOUT_MAX_MS: '8000',
};
