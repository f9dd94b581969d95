import type { Effect, ReplicaOptions, Replica, ReplicaEvent } from '@concordat/consensus';
import type { Committee, MemberIndex } from '@concordat/protocol';
import { sweepTwins } from './sweep';

/** The defect to inject into every engine that is created from now on. */
let defect: (options: ReplicaOptions, make: (options: ReplicaOptions) => Replica) => Replica;

jest.mock('@concordat/consensus', (): object => {
  const actual = jest.requireActual<{ createReplica: (options: ReplicaOptions) => Replica }>('@concordat/consensus');
  return { ...actual, createReplica: (options: ReplicaOptions) => defect(options, actual.createReplica) };
});

/** Replaces an engine's `step` with one that filters its events and effects. */
function tampered(
  engine: Replica,
  hears: (event: ReplicaEvent) => boolean,
  wants: (effect: Effect) => boolean,
): Replica {
  const step = engine.step.bind(engine);
  engine.step = (event) => (hears(event) ? step(event).filter(wants) : []);
  return engine;
}

/** Returns a committee that accepts any two members as a quorum. */
function lax(committee: Committee): Committee {
  const around = Object.create(committee) as Committee;
  around.isQuorum = (members: Iterable<MemberIndex>) => new Set(members).size >= 2;
  return around;
}

const rulesBroken = (): Set<string> =>
  new Set(sweepTwins(1).failures.flatMap(({ violations }) => violations.map(({ rule }) => rule)));

describe('Twins testing (one member runs as two copies)', () => {
  it('finds no invariant violation in an engine whose filters let everything pass', () => {
    defect = (options, make) =>
      tampered(
        make(options),
        () => true,
        () => true,
      );
    expect([...rulesBroken()]).toEqual([]);
  });

  it('detects an engine whose quorum is too small', () => {
    defect = (options, make) => make({ ...options, committee: lax(options.committee) });
    const broken = rulesBroken();
    // Expect two conflicting certificates for one sequence, or two different executions of it.
    expect(broken.has('agreement') || broken.has('halted')).toBe(true);
  });

  it('detects a defective consensus engine that fails to report equivocation', () => {
    defect = (options, make) =>
      tampered(
        make(options),
        () => true,
        (effect) => effect.kind !== 'accuse',
      );
    expect([...rulesBroken()]).toEqual(['unproven']);
  });

  it('detects a liveness violation in a defective consensus engine whose heartbeat timer never fires', () => {
    defect = (options, make) =>
      tampered(
        make(options),
        (event) => event.kind !== 'timer' || event.timer !== 'status',
        () => true,
      );
    expect([...rulesBroken()]).toEqual(['liveness']);
  });

  it('detects an engine that accuses an honest member', () => {
    defect = (options, make) => {
      const engine = make(options);
      const step = engine.step.bind(engine);
      engine.step = (event) =>
        step(event).map((effect) => {
          if (effect.kind !== 'accuse') return effect;
          const accused = ((effect.evidence.accused + 1) % 4) as MemberIndex;
          return { ...effect, evidence: { ...effect.evidence, accused } };
        });
      return engine;
    };
    expect([...rulesBroken()]).toContain('framing');
  });
});
