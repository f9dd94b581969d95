import { type Ask } from '@concordat/client';
import { type EpochTable } from '@concordat/protocol';
import { LoggerWatch } from './logger-watch';

interface Scene {
  /** The loggers that the member table of each epoch lists. */
  readonly tables?: readonly string[][];
  /** The witnessed logs, oldest first. */
  readonly logs?: readonly string[];
  /** The status of each logger that responds. */
  readonly statuses?: Readonly<Record<string, object>>;
  readonly hasQuorum?: boolean;
  readonly seconds?: number;
  readonly stepSeconds?: number;
}

const HEALTHY = { damage: null, not_logging_because: null };

async function messagesIn(scene: Scene): Promise<string[]> {
  const { tables = [['a']], logs = ['a'], statuses = {}, hasQuorum = true, seconds = 40, stepSeconds = 1 } = scene;
  let nowMs = 0;
  const guardsOf = (names: string[]) => names.map((nodeId) => ({ nodeId, role: 'memory-logger' }));
  const ask: Ask = (_endpoint, _question, { node = '' } = {}) =>
    node in statuses ? Promise.resolve(statuses[node]) : Promise.reject(new Error('no responders'));
  const swarm = {
    tables: () => tables.map((names) => ({ guards: guardsOf(names) }) as unknown as EpochTable),
    heads: () => logs.map((log, sequence) => ({ log, sequence })),
    hasQuorum: () => hasQuorum,
    monotonicMs: () => nowMs,
  };
  const watch = new LoggerWatch(swarm, ask);
  for (; nowMs <= seconds * 1_000; nowMs += stepSeconds * 1_000) {
    watch.check();
    await new Promise(setImmediate);
  }
  return watch.problems().map(({ code, message }) => `${code}: ${message}`);
}

it.each<[string, Scene]>([
  ['a healthy logger', { statuses: { a: HEALTHY } }],
  ['a listed logger that has never run', { logs: [] }],
  ['a swarm without loggers', { tables: [[]], logs: [] }],
  ['a dismissed logger', { tables: [['a'], []] }],
  ['an appointed logger that another has replaced', { tables: [[]], logs: ['a', 'b'], statuses: { b: HEALTHY } }],
  ['a restored logger', { logs: ['a', 'a_restored_1'], statuses: { a: HEALTHY } }],
  ['a logger that has been silent for 14 s', { seconds: 14 }],
  ['a silent logger while the member has no quorum', { hasQuorum: false }],
  ['a silent logger just after the member itself was frozen', { stepSeconds: 40 }],
])('a member reports no problem for %s', async (_, scene) => expect(await messagesIn(scene)).toEqual([]));

it.each<[string, Scene, RegExp]>([
  [
    'a logger that has been silent for 15 s',
    { seconds: 15 },
    /^log_not_written: .* a does not log: it does not respond/,
  ],
  ['a silent logger with a signed appointment', { tables: [[]] }, /a does not log: it does not respond/],
  [
    'the silent logger of one party',
    { tables: [['a', 'b']], logs: ['a', 'b'], statuses: { b: HEALTHY } },
    / a does not log/,
  ],
  [
    'a full logger',
    { statuses: { a: { damage: null, not_logging_because: 'it is full' } } },
    /does not log: it is full$/,
  ],
  [
    'a logger whose first head is refused',
    { logs: [], statuses: { a: { damage: null, not_logging_because: 'expired' } } },
    /does not log: expired$/,
  ],
  [
    'a logger that has lost its data',
    { statuses: { a: { damage: 'lost', not_logging_because: 'lost' } } },
    /^log_not_written: .*: lost\. Stop it, and run `concordat audit log import`$/,
  ],
  [
    'damaged entries',
    { statuses: { a: { ...HEALTHY, damage: 'x'.repeat(9_999) } } },
    /^log_damaged: .*: x{512}\. It still logs/,
  ],
])('a member reports %s', async (_, scene, message) => {
  expect(await messagesIn(scene)).toEqual([expect.stringMatching(message)]);
});
