import { patch, test } from './build.mjs';

/** Mutants of the rules for a client whose machine is suspended. */
export const SUSPENSION = [
  {
    name: 'lease-timer-ignores-suspension',
    section: '14',
    rule: 'A holder checks its leases soon after its machine resumes.',
    patches: [patch('client/state/leases', ', RESUME_CHECK_MS)', ')')],
    killers: [test('client/state/leases', 'notifies the listeners of a long lease soon after the machine resumes')],
  },
  {
    name: 'clock-change-hides-suspension',
    section: '14',
    rule: 'A wall clock that was set back does not hide a later suspension.',
    patches: [patch('client/swarm/moment', 'aheadMs < -JUMP_MS', 'false')],
    killers: [
      test(
        'client/state/leases',
        'does not prolong a lease when the wall clock moves by -3600000 ms and then by 2000 ms',
      ),
    ],
  },
  {
    name: 'clock-change-undoes-suspension',
    section: '14',
    rule: 'Setting the wall clock back does not hide an earlier suspension.',
    patches: [patch('client/swarm/moment', 'aheadMs > JUMP_MS', 'false')],
    killers: [
      test(
        'client/state/leases',
        'does not prolong a lease when the wall clock moves by 2000 ms and then by -3600000 ms',
      ),
    ],
  },
  {
    name: 'signs-again-after-suspension',
    section: '6',
    rule: 'A client counts a suspension when it decides whether members still remember a request.',
    patches: [patch('client/swarm/submitter', 'ageMs(sentAt)', '0')],
    killers: [
      test(
        'client/swarm/swarm-client',
        'does not sign a replacement request after a suspension in which members may have forgotten the original',
      ),
    ],
  },
  {
    name: 'supervisor-ignores-suspension',
    section: '14',
    rule: 'The supervisor of a command counts a suspension against its deadlines.',
    patches: [patch('cli/lock/supervisor', 'ageMs(moment) - awakeMs()', '0')],
    killers: [test('cli/lock/supervisor')],
  },
  {
    name: 'command-outlives-lock-unreported',
    section: '14',
    rule: 'A command that exits after its lock was lost does not count as successful.',
    patches: [patch('cli/lock/run-held', '= isLostEarly()', '= false')],
    killers: [test('cli/lock/run-held')],
  },
];
