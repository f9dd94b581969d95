import { EVENT_KINDS, SUBJECT_KINDS, subjectsOf } from './subjects';
import { MESSAGE_KINDS, type MessageKind } from '../messages/messages';

const subjects = subjectsOf('local');

it('each message kind has its own NATS subject suffix', () => {
  expect(SUBJECT_KINDS).toEqual([
    'pre-prepare',
    'prepare',
    'commit',
    'checkpoint',
    'view-change',
    'new-view',
    'status',
    'fetch',
    'batch',
    'decided',
    'requests',
    'epoch-change',
    'snapshot',
    'chunk',
    'proposal',
    'vote',
    'timeout',
    'sync-info',
    'stable',
  ]);
  const kinds = Object.keys(MESSAGE_KINDS) as MessageKind[];
  expect(kinds.map((kind) => subjects.consensus('n0', kind).split('.').at(-1))).toEqual(SUBJECT_KINDS);
});

const rows: [subject: string, made: string][] = [
  ['bft.local.>', subjects.all],
  ['bft.local.consensus.n0.pre-prepare', subjects.consensus('n0', 'prePrepare')],
  ['bft.local.consensus.>', subjects.allConsensus],
  ['bft.local.direct.n1.n0.view-change', subjects.direct('n1', 'n0', 'viewChange')],
  ['bft.local.direct.n1.>', subjects.allDirect('n1')],
  ['bft.local.direct.>', subjects.allDirects],
  ['bft.local.threat.n2.evidence', subjects.threat('n2', 'evidence')],
  ['bft.local.threat.>', subjects.allThreats],
  ['bft.local.event.decided', subjects.event('decided')],
  ['bft.local.event.>', subjects.allEvents],
  ['bft.local.api.propose', subjects.api('propose')],
  ['bft.local.api.validate.message', subjects.api('validate.message')],
  ['bft.local.api.cluster.status.n3', subjects.api('cluster.status', 'n3')],
];
it.each(rows)('NATS subject names are built in the expected format: %s', (subject, made) => expect(made).toBe(subject));

it.each(['', 'a.b', '>', '*', 'a b', 'ä', 'x'.repeat(64)])(
  'a string that is not a valid part of a NATS subject name is rejected: %j',
  (text) => {
    const acts: (() => unknown)[] = [
      () => subjectsOf(text),
      () => subjects.consensus(text, 'commit'),
      () => subjects.direct(text, 'n0', 'commit'),
      () => subjects.direct('n0', text, 'commit'),
      () => subjects.allDirect(text),
      () => subjects.threat(text, 'evidence'),
      () => subjects.api('propose', text),
    ];
    for (const act of acts) expect(act).toThrow(RangeError);
  },
);

it('the names of the event kinds published on NATS are unique', () => {
  expect(new Set(EVENT_KINDS).size).toBe(EVENT_KINDS.length);
});
