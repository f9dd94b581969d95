import type { ReplicaOptions, Replica } from '@concordat/consensus';
import type { Committee, MemberIndex, MessageKind, Rejection, Signed } from '@concordat/protocol';
import { sweepMutations } from './sweep';

/** The defect to inject: a wrong quorum size in every engine, or skipped message validation. */
let quorum: number | undefined;
let unchecked = false;

jest.mock('@concordat/consensus', (): object => {
  const actual = jest.requireActual<{ createReplica: (options: ReplicaOptions) => Replica }>('@concordat/consensus');
  const createReplica = (options: ReplicaOptions): Replica =>
    actual.createReplica(quorum === undefined ? options : { ...options, committee: lax(options.committee, quorum) });
  return { ...actual, createReplica };
});

jest.mock('@concordat/protocol', (): object => {
  const actual = jest.requireActual<{ checkContent: (context: object, message: Signed) => Rejection | undefined }>(
    '@concordat/protocol',
  );
  return {
    ...actual,
    checkContent: (context: object, message: Signed) => (unchecked ? undefined : actual.checkContent(context, message)),
  };
});

function lax(committee: Committee, least: number): Committee {
  const around = Object.create(committee) as Committee;
  around.isQuorum = (members: Iterable<MemberIndex>) => new Set(members).size >= least;
  return around;
}

/**
 * The simulator rules that are violated if members execute different batches at one sequence, or if a sequence has two
 * conflicting certificates.
 */
const DISAGREEMENT = ['agreement', 'halted'];

/**
 * Runs the simulator with the named mutation applied to a message of the given kind. Returns whether a run violates one
 * of the rules.
 */
function breaks(rules: readonly string[], kind: MessageKind, name: string): boolean {
  const isWanted = (other: MessageKind, mutation: string): boolean => other === kind && mutation === name;
  const runs = [
    ...sweepMutations({ engine: 'pbft', members: [1], ofKindMax: 1, isWanted, tolerated: ['certificate'] }),
  ];
  expect(runs.length).toBeGreaterThan(0);
  return runs.some(({ result }) => result.violations.some(({ rule }) => rules.includes(rule)));
}

describe('simulation with mutated messages', () => {
  afterEach(() => {
    quorum = undefined;
    unchecked = false;
  });

  it('finds no violation in the production engine', () => {
    expect(breaks(DISAGREEMENT, 'commit', 'another digest')).toBe(false);
    expect(breaks(['validity'], 'prePrepare', 'an unsigned request')).toBe(false);
  });

  it('detects an injected defect that accepts one vote as a quorum', () => {
    quorum = 1;
    expect(breaks(DISAGREEMENT, 'commit', 'another digest')).toBe(true);
  });

  it('detects an injected defect that skips request verification', () => {
    unchecked = true;
    expect(breaks(['validity'], 'prePrepare', 'an unsigned request')).toBe(true);
  });
});
