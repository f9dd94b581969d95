import { RefusedRequest } from '../ask-members';
import type { DecisionCertificate } from '../decisions/decision-format';
import { renewedDeadline } from './swarm-time';

const HOUR_MS = 3_600_000;
const SWARM_AT = 1_800_000_000_000;
const TIMEOUT_MS = 30_000;
const refusal = new RefusedRequest(400, 'INVALID_FIELD', 'submit: deadline 1 must be in (2, 3]');

interface Scene {
  /** How far the agent's clock is behind. */
  readonly behindMs?: number;
  /** A member's health response. */
  readonly health?: unknown;
  /**
   * The verified timestamp of the decision to which the health response refers. Undefined simulates a decision that
   * fails verification.
   */
  readonly provenMs?: number | undefined;
  readonly timeoutMs?: number;
  /** The time from the start of the call until the member rejects it. */
  readonly elapsedMs?: number;
  readonly answerMs?: number;
  readonly refused?: unknown;
  readonly signal?: AbortSignal;
}
const told = { time: SWARM_AT, time_decided_in: 'n0:0:1' };

function anew(scene: Scene): Promise<number> {
  const { behindMs = HOUR_MS, health = told, answerMs = 0, refused = refusal, timeoutMs = TIMEOUT_MS, signal } = scene;
  const provenMs = 'provenMs' in scene ? scene.provenMs : SWARM_AT;
  let { elapsedMs = 0 } = scene;
  const answer = <T>(value: T | undefined): Promise<T> => {
    elapsedMs += answerMs;
    return value === undefined ? Promise.reject(new Error('no answer')) : Promise.resolve(value);
  };
  const expiresAt = SWARM_AT - behindMs + timeoutMs;
  return renewedDeadline(
    refused,
    { expiresAt, timeoutMs, elapsedMs: () => elapsedMs, signal },
    {
      health: () => answer(health === null ? undefined : health),
      certificateOf: () =>
        answer(provenMs === undefined ? undefined : { batch: { time: provenMs } as DecisionCertificate['batch'] }),
      table: { requestLifetimeMaxMs: 120_000, logTimeBoundMs: 10_000 },
      now: () => SWARM_AT - behindMs,
    },
  );
}

describe("a client's renewal of a request deadline that a member rejected as out of range", () => {
  it('sets the new deadline to cluster time plus the remaining timeout, given proof that the old deadline has passed', async () => {
    expect(await anew({})).toBe(SWARM_AT + TIMEOUT_MS);
    expect(await anew({ elapsedMs: 10_000, answerMs: 2_000 })).toBe(SWARM_AT + TIMEOUT_MS - 12_000);
    expect(await anew({ behindMs: TIMEOUT_MS + 1 })).toBe(SWARM_AT + TIMEOUT_MS);
  });

  it.each<[string, Scene]>([
    ['the original request may still be executed', { behindMs: TIMEOUT_MS }],
    ['the decision that proves the time is too old', { provenMs: SWARM_AT - 80_001 }],
    ['the decision becomes too old while it is fetched', { provenMs: SWARM_AT - 80_000, answerMs: 1 }],
    ['a member reports a time far after its latest decision', { health: { ...told, time: SWARM_AT + 80_001 } }],
    ['no decision shows the time', { health: { ...told, time_decided_in: null } }],
    ["the decision's certificate is invalid", { provenMs: undefined }],
  ])('fails with advice to correct the clock when %s', async (_, scene) => {
    await expect(anew(scene)).rejects.toThrow(/deadline 1 .* clock is \d+ s behind the members': correct it/);
  });

  it("accepts the timestamp of an 80-second-old decision as proof of the cluster's time", async () => {
    expect(await anew({ provenMs: SWARM_AT - 80_000 })).toBe(SWARM_AT + TIMEOUT_MS);
  });

  it('fails with advice to correct a local clock that is ahead', async () => {
    await expect(anew({ behindMs: -3 * HOUR_MS })).rejects.toThrow(
      /clock is 10800 s ahead of the members': correct it/,
    );
  });

  it.each<[string, Scene]>([
    ['the call has timed out', { elapsedMs: TIMEOUT_MS }],
    ['the call times out before the proof of the time arrives', { answerMs: TIMEOUT_MS / 2 }],
    ['clocks agree', { behindMs: 400 }],
    ["the timeout exceeds the members' limit", { behindMs: -1_000, timeoutMs: 110_001 }],
    ["the request for the members' time fails", { health: null }],
    ['a member of an earlier release does not report its time', { health: {} }],
    ...[-1, 0.5, 2 ** 53, '1800000000000', null].map((time): [string, Scene] => [
      `the time is ${JSON.stringify(time)}`,
      { health: { ...told, time } },
    ]),
  ])('rethrows the original error when %s', async (_, scene) => {
    await expect(anew(scene)).rejects.toBe(refusal);
  });

  it("is skipped if the caller has aborted, or if the member's error turns out not to concern the deadline", async () => {
    const other = new RefusedRequest(400, 'INVALID_FIELD', 'submit: envelope must be base64url');
    await expect(anew({ refused: other })).rejects.toBe(other);
    const reason = new Error('enough');
    await expect(anew({ signal: AbortSignal.abort(reason) })).rejects.toBe(reason);
  });
});
