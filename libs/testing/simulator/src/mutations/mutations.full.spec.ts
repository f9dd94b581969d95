import { MESSAGE_KINDS, type EngineName, type MessageKind } from '@concordat/protocol';
import { recordScene, sweepMutations, type MutationRun, type MutationSweep } from './sweep';

/**
 * The messages to mutate. `MUTATIONS=all npx jest --selectProjects simulator --testPathPatterns mutations` mutates
 * every message of every member.
 */
const SWEEP: Omit<MutationSweep, 'engine'> =
  process.env['MUTATIONS'] === 'all'
    ? { members: [0, 1, 2, 3], ofKindMax: Infinity }
    : { members: [0, 1], ofKindMax: 2 };

/**
 * The message kinds that these scenarios never produce: those of membership changes, of state transfer, and of the
 * other engine.
 */
const ELSEWHERE: Readonly<Record<EngineName, readonly MessageKind[]>> = {
  pbft: ['epochChange', 'snapshot', 'chunk', 'proposal', 'vote', 'timeout', 'syncInfo', 'stable'],
  hotstuff: ['epochChange', 'snapshot', 'chunk', 'prePrepare', 'prepare', 'commit', 'viewChange', 'newView', 'batch'],
};
const kindsOf = (engine: EngineName): MessageKind[] =>
  (Object.keys(MESSAGE_KINDS) as MessageKind[]).filter((kind) => !ELSEWHERE[engine].includes(kind));

/** The mutations that message validation must reject before they reach an engine. */
const REFUSED =
  /^(another epoch|signature of|checkpoint: |prepared: |certificate: |timeouts: |unsigned|an unsigned request|an entry's)/;

/**
 * The mutations that must produce evidence against the sender when the mutated message is sent in addition to the
 * original message. A wrong NEW-VIEW is evidence even without the original.
 */
const PROVEN: Readonly<Record<EngineName, readonly string[]>> = {
  pbft: [
    'prePrepare: another batch',
    'prepare: another digest',
    'commit: another digest',
    'checkpoint: another state',
    'viewChange: a prepared slot hidden',
    'newView: an entry left out',
    'newView: an entry replaced',
  ],
  hotstuff: [
    'proposal: another batch',
    'proposal: the null digest',
    'proposal: an earlier batch again',
    'vote: another block',
    'checkpoint: another state',
  ],
};

/**
 * The message kinds that are not votes or proposals. A member may send different messages of these kinds, so two such
 * messages are not evidence of equivocation.
 */
const FREE: readonly MessageKind[] = ['status', 'fetch', 'batch', 'decided', 'requests', 'syncInfo', 'stable'];

const nameOf = ({ kind, mutation }: MutationRun): string => `${kind}: ${mutation}`;

describe.each(Object.keys(ELSEWHERE) as EngineName[])('message mutation with %s', (engine) => {
  describe('the reference run, in which no message is altered', () => {
    it.each([0, 1, 2, 3])(
      'includes a view change, decides all requests and violates no invariant (recorded member: %i)',
      (member) => {
        const { result } = recordScene(engine, member);
        expect(result.violations).toEqual([]);
        expect(result.view).toBeGreaterThan(0);
        expect(result.decided).toBe(7);
        expect(result.proofs).toEqual([]);
        expect(recordScene(engine, member).result.traceHash).toBe(result.traceHash);
      },
    );

    it('contains every kind of message that the mutation tests alter', () => {
      const kinds = [0, 1, 2].flatMap((member) =>
        recordScene(engine, member).recorded.map(({ message }) => message.kind),
      );
      expect([...new Set(kinds)].sort()).toEqual([...kindsOf(engine)].sort());
    });
  });

  describe('a sender that changes one field of one message', () => {
    const runs = [...sweepMutations({ engine, ...SWEEP })];

    it('violates no invariant', () => {
      const broken = runs.filter(({ result }) => result.violations.length > 0);
      expect(broken.map((run) => ({ ...run, result: run.result.violations }))).toEqual([]);
      const kinds = new Set(runs.map(({ kind }) => kind));
      for (const kind of kinds) expect(runs.filter((run) => run.kind === kind).length).toBeGreaterThan(5);
      expect(kinds.size).toBeGreaterThan(8);
      expect(runs.length).toBeGreaterThan(650);
    });

    it('gets some altered messages through to the consensus engine, but never a forged one', () => {
      const forged = runs.filter(({ mutation }) => REFUSED.test(mutation));
      expect(forged.filter(({ passed }) => passed).map(nameOf)).toEqual([]);
      expect(forged.length).toBeGreaterThan(200);
      expect(runs.filter(({ passed }) => passed).length).toBeGreaterThan(100);
    });

    it('is proven Byzantine if it sends both the original and the altered vote or proposal', () => {
      const proven = new Set(runs.filter((run) => run.proven && run.placing === 'beside').map(nameOf));
      expect([...proven]).toEqual(expect.arrayContaining([...PROVEN[engine]]));
      // Messages of these kinds never produce evidence, even if their content is wrong.
      expect(runs.filter((run) => run.proven && FREE.includes(run.kind)).map(nameOf)).toEqual([]);
    });

    if (engine === 'pbft')
      it('is proven Byzantine by a single NEW-VIEW that omits a required entry', () => {
        const proven = runs.filter((run) => run.proven && run.placing === 'instead').map(nameOf);
        expect(proven).toContain('newView: an entry left out');
      });
  });
});
