import { type LogEntry, type LogEvent, termsOf } from '@concordat/audit-log';
import type { LogSearch } from '../model/log-search';
import { relatedTo } from './log-entries';

const PROOF = 'ab'.repeat(32);
const note = (subject: 'threat' | 'response', content: object): LogEvent => ({
  kind: 'note',
  subject,
  speaker: 'guard',
  note: { value: { content } },
});
const logOf = (...events: LogEvent[]): LogEntry[] =>
  events.map((event, index) => ({ index, previous: '', at: 0, critical: false, event }));

const searchIn =
  (log: readonly LogEntry[], limit = 50) =>
  ({ cause = '' }: LogSearch) => {
    const found = log.filter((entry) => termsOf(entry).causes.includes(cause)).toReversed();
    return Promise.resolve({
      log: 'logger',
      entries: found.slice(0, limit),
      next: found[limit]?.index ?? null,
      gaps: 0,
    });
  };

const INCIDENT = logOf(
  { kind: 'proof', proof: PROOF, member: 'n3', fault: 'equivocation', epoch: 0 },
  note('threat', { id: 't1', proofs: [PROOF] }),
  note('threat', { id: 'unrelated' }),
  note('response', { action: 'isolate', proof: PROOF }),
  note('response', { action: 'watch-closely', threat: 't1' }),
);

it.each([0, 1, 3, 4])('entry %i of an incident leads to its proof, reports and responses', async (index) => {
  const { entries, proofs, unfinished } = await relatedTo(INCIDENT[index]!, searchIn(INCIDENT));
  expect([entries.map((entry) => entry.index), proofs, unfinished]).toEqual([[0, 1, 3, 4], [PROOF], []]);
});

it('an incident names the searches that have more entries than one page', async () => {
  const { unfinished } = await relatedTo(INCIDENT[0]!, searchIn(INCIDENT, 2));
  expect(unfinished).toEqual([{ kind: 'events', cause: PROOF }]);
});

it('a chain of causes ends after 17 searches', async () => {
  const log = logOf(
    ...Array.from({ length: 99 }, (_, at) => note('response', { threat: `c${at}`, proof: `c${at + 1}` })),
  );
  const search = jest.fn(searchIn(log));
  await relatedTo(log[0]!, search);
  expect(search).toHaveBeenCalledTimes(17);
});
