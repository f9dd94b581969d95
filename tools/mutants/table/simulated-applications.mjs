import { patch, seeds } from './build.mjs';

const ALONE = { protocol: 4, applications: true };
const MIX = {
  ...ALONE,
  sharedState: true,
  tickets: true,
  operators: true,
  admittedClients: true,
  unorderedReads: true,
};
const HANDLER = 'shared-state/applications/app-handler';

/** @type {import('../types').Mutant[]} */
export const SIMULATED_APPLICATIONS = [
  {
    name: 'mixed-failed-call-writes',
    section: '19.2',
    rule: 'A call that fails changes nothing.',
    patches: [
      patch(
        'shared-state/applications/app-invocations',
        'if (isFailure(outcome)) return outcome;',
        'if (isFailure(outcome)) return this.commit(app, data, callStore) ?? outcome;',
      ),
    ],
    killers: [seeds(40, ['app-data'], { ...MIX, clientFocus: 'general' })],
  },
  {
    name: 'simulated-unlisted-caller-calls',
    section: '19.2',
    rule: 'Only the listed callers may call an application.',
    patches: [patch(HANDLER, 'includesClient(app.callers, caller.id)', 'true')],
    killers: [seeds(20, ['app-result'], ALONE)],
  },
  {
    name: 'simulated-paused-app-runs',
    section: '19.8',
    rule: 'No call runs during a pause or a restore.',
    patches: [patch('shared-state/applications/app-invocations', 'if (stopped !== undefined) return stopped;', '')],
    killers: [seeds(20, ['app-result'], { ...ALONE, protocol: 5 })],
  },
  {
    name: 'simulated-restore-keeps-values',
    section: '19.9',
    rule: 'A restore replaces the values that differ.',
    patches: [patch('shared-state/applications/app-restore', 'this.data.get(key) !== json', '!this.data.get(key)')],
    killers: [seeds(40, ['app-data'], { ...ALONE, protocol: 5 })],
  },
];
