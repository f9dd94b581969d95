import { type Threat } from '@concordat/guards';
import { ThreatRegistry } from './threat-registry';

const threat: Threat = {
  id: 't1',
  certainty: 'suspected',
  kind: 'slow-leader',
  level: 'medium',
  members: ['n1'],
  reasons: ['slow'],
  since: 0,
  seen: 0,
  over: false,
  score: 0.5,
};

describe('the registry of reported security threats', () => {
  it('counts each threat once, and reports the highest level among active threats', () => {
    const book = new ThreatRegistry(
      () => 1_000,
      () => 0,
    );
    expect([
      book.onThreat(threat, 'monitor'),
      book.onThreat(threat, 'monitor'),
      book.onThreat({ ...threat, level: 'high' }, 'monitor'),
    ]).toEqual([true, false, true]);
    book.onThreat({ ...threat, id: 't2', level: 'low' }, 'monitor');
    expect([book.level, book.total, book.summary]).toEqual(['high', 2, { low: 1, medium: 0, high: 1, critical: 0 }]);
    book.onThreat({ ...threat, level: 'high', over: true }, 'monitor');
    expect([book.level, book.total]).toEqual(['low', 2]);
    expect(book.recent(2).map(({ detail, level }) => [detail, level])).toEqual([
      ['it is over', 'high'],
      ['slow', 'low'],
    ]);
  });

  it('does not let one monitoring service end a threat that another one reported', () => {
    const book = new ThreatRegistry(
      () => 1_000,
      () => 0,
    );
    book.onThreat(threat, 'monitor');
    book.onThreat({ ...threat, over: true }, 'thief');
    expect(book.current).toEqual([threat]);
  });

  it('treats a threat as ended after 30 s without a report, and drops it from the list of recent events after a day', () => {
    let now = 1_000;
    const book = new ThreatRegistry(
      // A wall clock that keeps running backwards.
      () => 1_000_000_000 - now,
      () => now,
    );
    book.onThreat(threat, 'monitor');
    now += 30_001;
    expect([book.level, book.recent().length]).toEqual(['none', 1]);
    now += 86_400_000;
    expect(book.recent()).toEqual([]);
  });
});
