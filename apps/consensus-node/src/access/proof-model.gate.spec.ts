import 'reflect-metadata';
import { ZERO_DIGEST } from '@concordat/protocol';
import * as fc from 'fast-check';
import { AccessScene, idOf } from '../testing/access-scene';

const MINUTE_MS = 60_000;
const AHEAD_MAX_MS = 15 * MINUTE_MS;
const CLIENTS = ['n0/ann', 'n1/bob', 'n2/cy'];
const FORGERIES = ['other swarm', 'other key', 'changed member', 'changed expiry'] as const;
/** The response in each case of Spec §17.6. */
const CODES = {
  'other member': 'INVALID_PROOF',
  'too early': 'INVALID_PROOF',
  'too late': 'INVALID_PROOF',
  unknown: 'UNAUTHENTICATED',
  'other swarm': 'INVALID_PROOF',
  'other key': 'INVALID_PROOF',
  'changed member': 'INVALID_PROOF',
  'changed expiry': 'INVALID_PROOF',
  revoked: 'ACCESS_ENDED',
  replaced: 'ACCESS_ENDED',
  expired: 'ACCESS_ENDED',
  'valid, by a later key': 'OK',
  valid: 'OK',
} as const;
type Case = keyof typeof CODES;
/** The cases that a proof can reach after the member has accepted it, and so has it in its cache. */
const CACHED: readonly Case[] = ['too early', 'too late', 'revoked', 'replaced', 'expired', 'valid'];

interface Proof {
  readonly bearer: string;
  readonly client: string;
  readonly key: string;
  readonly expiresAt: number;
  readonly flaw: 'other member' | (typeof FORGERIES)[number] | undefined;
}

/** Few durations, so that the clock often meets an expiry exactly. */
const steps = fc.record({
  action: fc.constantFrom('admit', 'admit', 'revoke', 'replace', 'sign', 'sign', 'sign', 'forward', 'forward', 'back'),
  client: fc.constantFrom(...CLIENTS),
  durationMs: fc.constantFrom(1, 5 * MINUTE_MS, AHEAD_MAX_MS, AHEAD_MAX_MS + 1),
  flaw: fc.constantFrom('other member', ...FORGERIES),
});
type Step = typeof steps extends fc.Arbitrary<infer Value> ? Value : never;

/** Applies each step to a member and to a model, which has no cache and verifies no signature. */
class ProofModel {
  private readonly expiries = new Map<string, number>();
  private readonly revoked = new Set<string>();
  /** The name of each client's key, if it is not the first one. */
  private readonly keys = new Map<string, string>();
  private readonly proofs: Proof[] = [];
  private readonly accepted = new Set<Proof>();

  constructor(
    private readonly scene: AccessScene,
    private readonly reached: Set<string>,
  ) {}

  apply({ action, client, durationMs, flaw }: Step): void {
    const { scene, expiries, revoked } = this;
    const expiresAt = scene.member.clock() + durationMs;
    if (action === 'forward') scene.member.elapsedMs += durationMs;
    else if (action === 'back') scene.member.elapsedMs -= durationMs;
    else if (action === 'sign') this.sign(client, expiresAt, flaw);
    else if (action === 'admit' && !revoked.has(client)) {
      const { key } = scene.admission(this.keyOf(client));
      scene.admit(client, { key, expires_at: expiresAt });
      expiries.set(client, expiresAt);
    } else if (action === 'replace' && expiries.has(client)) {
      this.keys.set(client, `${this.keyOf(client)}x`);
      scene.replace(client, this.keyOf(client));
      revoked.delete(client);
    } else if (expiries.has(client)) {
      scene.revoke(client);
      revoked.add(client);
    }
  }

  async presentNewestProofs(): Promise<void> {
    for (const proof of this.proofs.slice(-4)) {
      const expected = this.caseOf(proof);
      const [code] = (await this.scene.call(proof.bearer)).split(':');
      expect([expected, code]).toEqual([expected, CODES[expected]]);
      this.reached.add(this.accepted.has(proof) ? `cached, ${expected}` : expected);
      if (code === 'OK') this.accepted.add(proof);
    }
  }

  private keyOf(client: string): string {
    return this.keys.get(client) ?? client;
  }

  /** Adds a genuine proof, and then one that differs from it only by the flaw. */
  private sign(client: string, expiresAt: number, flaw: Step['flaw']): void {
    const { scene } = this;
    const key = this.keyOf(client);
    const bearer = scene.proof(key, { expiresAt });
    const forOther = (): string => scene.proof(key, { expiresAt, nodeId: 'n2' });
    const flawed = {
      'other member': forOther,
      'other swarm': () => scene.proof(key, { expiresAt }, ZERO_DIGEST),
      'other key': () => scene.proof('n0/thief', { expiresAt, client: idOf(key) }),
      'changed member': () => forOther().replace('.n2.', '.n1.'),
      'changed expiry': () => bearer.replace(`.${expiresAt}.`, `.${expiresAt + 1}.`),
    }[flaw]();
    this.proofs.push(
      { bearer, client, key, expiresAt, flaw: undefined },
      { bearer: flawed, client, key, expiresAt: expiresAt + Number(flaw === 'changed expiry'), flaw },
    );
  }

  private caseOf({ client, key, expiresAt, flaw }: Proof): Case {
    const now = this.scene.member.clock();
    const admittedUntil = this.expiries.get(client);
    if (flaw === 'other member') return flaw;
    if (now >= expiresAt) return 'too late';
    if (now < expiresAt - AHEAD_MAX_MS) return 'too early';
    if (admittedUntil === undefined) return 'unknown';
    if (key !== this.keyOf(client)) return 'replaced';
    if (flaw !== undefined) return flaw;
    if (this.revoked.has(client)) return 'revoked';
    if (now >= admittedUntil) return 'expired';
    return key === client ? 'valid' : 'valid, by a later key';
  }
}

async function run(history: readonly Step[], reached: Set<string>): Promise<void> {
  const scene = await new AccessScene().start();
  const { shared } = scene.member;
  const until = shared.until.bind(shared);
  // No admission arrives during a call, so an unknown key need not wait for one.
  shared.until = (condition) => until(condition, 0);
  const model = new ProofModel(scene, reached);
  try {
    for (const step of history) {
      model.apply(step);
      await model.presentNewestProofs();
    }
  } finally {
    await scene.stop();
  }
}

describe('a member under random admissions, revocations, replaced keys and clock changes', () => {
  it('responds to each access proof as the model does, in every tracked case', async () => {
    const cases = [...Object.keys(CODES), ...CACHED.map((each) => `cached, ${each}`)];
    const reached = new Set<string>();
    const missing = (): string[] => cases.filter((each) => !reached.has(each));
    const histories = await fc.sample(fc.noBias(fc.array(steps, { minLength: 40, maxLength: 40 })), { numRuns: 200 });
    for (const history of histories) if (missing().length > 0) await run(history, reached);
    expect(missing()).toEqual([]);
  }, 120_000);
});
