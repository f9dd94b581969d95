import { view } from '@concordat/protocol';
import { ObservedSwarm } from './testing/observed-swarm';

const TERM = 4_096;

/** Returns a witness that has seen honest terms with these numbers of blocks, and its findings. */
function afterTerms(...blocks: number[]) {
  const swarm = new ObservedSwarm({ engine: 'hotstuff', protocol: 6 });
  const findings: string[] = [];
  for (const [term, count] of blocks.entries()) {
    const leader = swarm.committee.leaderOf(view(term * TERM));
    for (let at = term * TERM; at < term * TERM + count; at++) {
      const said = [leader, 0, 1, 2, 3].map((member, index) =>
        swarm.statement(index === 0 ? 'proposal' : 'vote', member, { view: at, sequence: 1, says: 'A' }),
      );
      findings.push(...swarm.observe(...said));
    }
    const timeouts = [0, 1, 2].map((member) => swarm.statement('timeout', member, { view: term * TERM + count }));
    findings.push(...swarm.observe(...timeouts));
  }
  return { swarm, findings };
}

describe('with long terms, the witness', () => {
  it('reports nothing and verifies few signatures while honest members skip views', () => {
    const { swarm, findings } = afterTerms(1_500, 0, 20, 700, 0, 0, 0, 300);
    expect(findings).toEqual([]);
    expect(swarm.verified).toBeLessThan(100);
  });

  it('accepts a late TIMEOUT after a leader that is down', () => {
    const { swarm } = afterTerms(1_500, 0, 5);
    expect(swarm.observe(swarm.statement('timeout', 3, { view: 1_500 }))).toEqual([]);
  });

  it('proves an equivocation in an earlier term, although later terms have views with the same offset', () => {
    const { swarm } = afterTerms(20, 20, 20);
    expect(swarm.observe(swarm.statement('vote', 2, { view: 7, sequence: 1, says: 'B' }))).toEqual(['proof 2 vote']);
  });

  it.each([
    [7, 'replay 1'],
    [3 * TERM + 5, 'replay 1'],
    [5 * TERM + 1_000, 'far-ahead 1'],
    [6 * TERM, 'far-ahead 1'],
  ])('flags a TIMEOUT for view %d as %s', (at, finding) => {
    const { swarm } = afterTerms(20, 20, 20, 1_500, 20);
    expect(swarm.observe(swarm.statement('timeout', 1, { view: at }))).toEqual([finding]);
  });
});
