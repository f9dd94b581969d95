// What a person sees in each situation, by `dashboard/panel`. The lines of a panel are joined by commas.

const MEMBERS = ['node-0', 'node-1', 'node-2', 'node-3'];
const GUARDS = ['memory-logger', 'orchestrator', 'security-monitor', 'validator'];
const PROCESSES = [...MEMBERS, ...GUARDS].sort();

const YES = 'yes (green)';
const NO = 'no (red)';
const DOWN = 'DOWN (red)';
const STOPPED = 'STOPPED (red)';
const FOLLOWS = 'follows (gray)';
const LEADS = 'leads (blue)';

/** Returns one line for each name, with the state from `exceptions` or else `state`. */
const each = (names, state, exceptions = {}) => names.map((name) => `${name}: ${exceptions[name] ?? state}`).join(', ');
const all = (panels, shown) => Object.fromEntries(panels.map((panel) => [panel, shown]));
const under = (dashboard, titles) => titles.map((title) => `${dashboard}/${title}`);
const membersByState = (counts) => each(['behind', 'byzantine', 'healthy', 'unreachable', 'wrong-clock'], 0, counts);

const SWARM_FIGURES = under('swarm', ['Swarm health', 'Fault margin', 'Decided', 'Success', 'Average latency']);
const MEMBER_FIGURES = under('member', ['Ready', 'Sequences behind', 'Pool', 'Client table', 'Engine', 'Uptime']);
const GUARD_FIGURES = [
  ...under('security', ['Serious threats', 'Isolated', 'Responding members', 'Log', 'Next appointment expiry']),
  'broker-and-storage/Audit log witness delay',
];

/** A swarm that has no requests to decide. */
export const IDLE = {
  'swarm/Swarm health': 'HEALTHY (green)',
  'swarm/Decided': '0 req/s (blue)',
  'swarm/Success': 'IDLE (blue)',
  'swarm/Average latency': 'IDLE (blue)',
};

export const HEALTHY = {
  'swarm/variable Node': MEMBERS.join(', '),
  'swarm/Swarm health': 'HEALTHY (green)',
  'swarm/Fault margin': '1 (green)',
  'swarm/Alerts': '0 (green)',
  'swarm/Decided': /^(?!0 )[\d.]+ req\/s \(blue\)$/,
  'swarm/Success': '100% (green)',
  'swarm/Average latency': /^[\d.]+ ms \(green\)$/,
  'swarm/Ready members': each(MEMBERS, YES),
  'swarm/Leader': each(MEMBERS, FOLLOWS, { 'node-0': LEADS }),
  'swarm/Members by state': membersByState({ healthy: 4 }),
  'swarm/Calls of applications': '',
  'member/Ready': 'YES (green)',
  'member/Sequences behind': /^\d \(green\)$/,
  'member/Epoch and view': 'epoch: 0 (blue), view: 0 (blue)',
  'member/Pool': /^[\d.]+% \(green\)$/,
  'member/Client table': /^[\d.]+% \(green\)$/,
  'member/Engine': 'hotstuff: no (gray), pbft: yes (blue)',
  'member/Uptime': /^[\d.]+ (s|mins?) \(blue\)$/,
  'security/Proven Byzantine members': '0 (green)',
  'security/Serious threats': '0 (green)',
  'security/Isolated': '0 (green)',
  'security/Responding members': '4 (blue)',
  'security/Log': 'INTACT (green)',
  'security/Next appointment expiry': 'NONE (blue)',
  'security/Guards up': each(GUARDS, YES),
  'broker-and-storage/variable Node': PROCESSES.join(', '),
  'broker-and-storage/Disconnected processes': '0 (green)',
  'broker-and-storage/Messages dropped': '0 (green)',
  // The colour depends on the disk of the machine.
  'broker-and-storage/Slowest disk': /^[\d.]+ [mµ]?s /,
  'broker-and-storage/Audit log witness delay': /^[\d.]+ m?s \(green\)$/,
  'broker-and-storage/Next TLS certificate expiry': 'NONE (blue)',
  'broker-and-storage/Connected to the broker': each(PROCESSES, YES),
  'broker-and-storage/Processes up': each(PROCESSES, YES),
};

/** node-0 was killed. */
export const DEAD_LEADER = {
  'swarm/Swarm health': 'AT RISK (orange)',
  'swarm/Fault margin': '0 (red)',
  'swarm/Ready members': each(MEMBERS, YES, { 'node-0': NO }),
  'swarm/Leader': each(MEMBERS, FOLLOWS, { 'node-0': 'down (red)', 'node-1': LEADS }),
  'swarm/Members by state': membersByState({ healthy: 3, unreachable: 1 }),
  'swarm/Sequences behind': /^node-0: gap, node-1: \d/,
  ...all(MEMBER_FIGURES, DOWN),
  'member/Epoch and view': each(['epoch', 'view'], DOWN),
  'security/Proven Byzantine members': '0 (green)',
  'security/Responding members': '3 (blue)',
  'broker-and-storage/Disconnected processes': '1 (orange)',
  'broker-and-storage/Connected to the broker': each(PROCESSES, YES, { 'node-0': 'down (red)' }),
  'broker-and-storage/Processes up': each(PROCESSES, YES, { 'node-0': NO }),
};

/** node-0 and node-1 were killed. */
export const NO_QUORUM = { ...all(SWARM_FIGURES, STOPPED), 'swarm/Ready members': each(MEMBERS, NO) };

/** All members were killed. The guards are running. */
export const DEAD_MEMBERS = {
  ...all([...SWARM_FIGURES, ...MEMBER_FIGURES], DOWN),
  'swarm/Alerts': /^[1-9]\d* \((orange|red)\)$/,
  'swarm/Ready members': each(MEMBERS, NO),
  'swarm/Leader': each(MEMBERS, 'down (red)'),
  'swarm/Members by state': each(['behind', 'byzantine', 'healthy', 'unreachable', 'wrong-clock'], 'gap'),
  'security/Proven Byzantine members': DOWN,
  'security/Responding members': '0 (red)',
  'broker-and-storage/Disconnected processes': '4 (red)',
  'broker-and-storage/Slowest disk': DOWN,
};

/** The guards have stopped too. */
export const DEAD_SWARM = {
  ...all([...SWARM_FIGURES, ...MEMBER_FIGURES, ...GUARD_FIGURES], DOWN),
  'security/Guards up': each(GUARDS, NO),
  'broker-and-storage/Disconnected processes': '8 (red)',
  'broker-and-storage/Messages dropped': DOWN,
  'broker-and-storage/Next TLS certificate expiry': DOWN,
  'broker-and-storage/Connected to the broker': each(PROCESSES, 'down (red)'),
};

/** The swarm's targets have left service discovery, as deleted containers do. */
export const UNDISCOVERED = {
  ...all([...SWARM_FIGURES, ...MEMBER_FIGURES, ...GUARD_FIGURES], DOWN),
  ...all(under('broker-and-storage', ['Messages dropped', 'Slowest disk']), DOWN),
  'broker-and-storage/Disconnected processes': 'NO DATA (red)',
  'swarm/variable Node': MEMBERS.join(', '),
  'swarm/Ready members': each(MEMBERS, 'gap'),
  'swarm/Leader': each(MEMBERS, 'gap'),
};

/** The key of node-3 signed conflicting votes, and the swarm isolated that member. */
export const PROVEN_LIAR = {
  'swarm/Swarm health': 'AT RISK (orange)',
  'swarm/Fault margin': '0 (red)',
  'swarm/Alerts': /^[1-9]\d* \((orange|red)\)$/,
  'swarm/Ready members': each(MEMBERS, YES, { 'node-3': NO }),
  'swarm/Members by state': membersByState({ healthy: 3, byzantine: 1 }),
  'security/Proven Byzantine members': '1 (red)',
  'security/Isolated': '1 (orange)',
  'security/Log': 'INTACT (green)',
  'security/Proofs of misbehaviour': /validator, \w+: [1-9]/,
  'security/Countermeasures': /taken, isolate\w*: 1/,
};

/** The broker has stopped. All other processes are running. */
export const DEAD_BROKER = {
  ...all(SWARM_FIGURES, STOPPED),
  ...all(under('security', ['Serious threats', 'Isolated', 'Responding members']), 'NO BROKER (red)'),
  'broker-and-storage/Disconnected processes': '8 (red)',
  'broker-and-storage/Connected to the broker': each(PROCESSES, NO),
};
