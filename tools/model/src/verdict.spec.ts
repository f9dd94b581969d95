import { readVerdict } from './verdict';

const COMPLETE = `Full statespace search for:
\tassertion violations\t+
State-vector 48 byte, depth reached 412, errors: 0
    45879 states, stored
`;
const failing = (message: string): string =>
  `pan:1: ${message} (at depth 9)\nWarning: Search not completed\n${COMPLETE.replace('errors: 0', 'errors: 1')}`;

describe('readVerdict for the output of the Spin model checker', () => {
  it('returns `verified` with the state count and depth of a complete search', () => {
    expect(readVerdict(COMPLETE, 0)).toEqual({ outcome: 'verified', states: 45_879, depth: 412 });
  });

  it.each([
    ['a violated property', failing('assertion violated survival'), 'violates survival'],
    ['an invalid index', failing('assertion violated - invalid array index'), 'error'],
    ['a deadlock', failing('invalid end state'), 'error'],
    ['the depth limit', `error: max search depth too small\n${COMPLETE}`, 'depth limit'],
    ['the memory limit', `pan: reached -DMEMLIM bound\n${COMPLETE}`, 'memory limit'],
    ['an interruption', `Warning: Search not completed\n${COMPLETE}`, 'error'],
    ['bitstate hashing', COMPLETE.replace('Full', 'Bit'), 'error'],
    ['disabled assertions', COMPLETE.replace('+', '-'), 'error'],
    ['no output', '', 'error'],
  ])('does not return `verified` after %s', (_, report, outcome) => {
    expect(readVerdict(report, 0).outcome).toBe(outcome);
  });

  it('returns `error` if the model checker was killed', () => {
    expect(readVerdict(COMPLETE, null).outcome).toBe('error');
  });
});
