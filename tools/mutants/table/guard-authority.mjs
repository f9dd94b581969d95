import { patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

/**
 * Mutants of the rules for guards under an operator threshold, approved overrides, and restores of the audit log.
 *
 * @type {readonly Mutant[]}
 */
export const GUARD_AUTHORITY = [
  {
    name: 'one-operator-appoints',
    section: '12.1',
    rule: "Above a threshold of 1, one operator's appointment is invalid.",
    patches: [patch('guards/appointment', 'threshold > 1', 'threshold < 1')],
    killers: [test('guards/note')],
  },
  {
    name: 'one-operator-commands',
    section: '12.2',
    rule: "Above a threshold of 1, one operator's note is rejected.",
    patches: [patch('guards/note', 'threshold > 1', 'threshold < 1')],
    killers: [test('guards/note')],
  },
  {
    name: 'listed-guards-never-expire',
    section: '12.1',
    rule: 'A guard of the member table expires.',
    patches: [patch('guards/appointment', ' || nowMs > guard.until', '')],
    killers: [test('guards/note')],
  },
  {
    name: 'heads-ignore-the-threshold',
    section: '12.6',
    rule: 'Members apply the operator threshold to loggers.',
    patches: [patch('modules/log-heads/module', '...committee.table,', '...committee.table, operatorThreshold: 1,')],
    killers: [test('modules/log-heads/log-heads')],
  },
  {
    name: 'former-operators-appoint-loggers',
    section: '12.6',
    rule: 'A verifier checks a signed appointment against the newest epoch.',
    patches: [patch('client/protection/verify-head', 'listing ?? epochs.newest', 'listing ?? genesis')],
    killers: [test('cli/log/check-log')],
  },
  {
    name: 'pruning-avoids-known-heads',
    section: '12.6',
    rule: 'A log that is pruned beyond a known head does not match that head.',
    patches: [patch('cli/log/check-log', 'head.size < verdict.oldest', 'false')],
    killers: [test('cli/log/check-log')],
  },
  {
    name: 'replaced-logs-grow',
    section: '12.7',
    rule: 'The head of a log is final once the log is restored.',
    patches: [patch('modules/log-heads/log-heads', 'this.byLog.has(next)', 'false')],
    killers: [test('modules/log-heads/log-heads')],
  },
  {
    name: 'restores-skip-numbers',
    section: '12.7',
    rule: 'Restored logs are numbered consecutively.',
    patches: [patch('modules/log-heads/log-heads', 'this.byLog.has(previous)', 'true')],
    killers: [test('modules/log-heads/log-heads')],
  },
  {
    name: 'any-logger-restores',
    section: '12.7',
    rule: 'Only its own logger restores a log.',
    patches: [patch('audit-log/head', '.logger === nodeId', '.restores > 0')],
    killers: [test('modules/log-heads/log-heads')],
  },
  {
    name: 'restores-in-protocol-2',
    section: '12.7',
    rule: 'An appointment covers restored logs only from protocol 3 on.',
    patches: [patch('audit-log/head', 'basis.hasRestoredLogs === true && ', '')],
    killers: [test('modules/log-heads/log-heads')],
  },
  {
    name: 'gaps-unrecorded',
    section: '12.7',
    rule: 'A restored log records each gap.',
    patches: [patch('audit-log/restore-gap', '(missing === 0 || isPruned)', 'true')],
    killers: [test('cli/log/check-log')],
  },
  {
    name: 'restores-unwitnessed',
    section: '12.7',
    rule: 'A verifier rejects a restore that the members have not witnessed.',
    patches: [patch('cli/log/check-log', 'heads[restores] === undefined', 'false')],
    killers: [test('cli/log/check-log')],
  },
  {
    name: 'gaps-without-import',
    section: '12.7',
    rule: 'Only an import permits a gap.',
    patches: [patch('memory-logger/memory-logger', '!this.restores.mayRecordGap || ', '')],
    killers: [test('memory-logger/memory-logger')],
  },
  {
    name: 'overrides-repeat',
    section: '12.5',
    rule: 'An approved override is executed once, also across a restart.',
    patches: [patch('orchestrator/respond/approved-overrides', 'if (!isLevel)', 'if (false)')],
    killers: [test('orchestrator/respond/approved-overrides')],
  },
  {
    name: 'old-overrides-act',
    section: '12.5',
    rule: 'An approved command to members expires.',
    patches: [patch('orchestrator/respond/overrides', 'time > COMMAND_AGE_MAX_MS', 'time > Infinity')],
    killers: [test('orchestrator/respond/approved-overrides')],
  },
  {
    name: 'orchestrator-returns-to-genesis',
    section: '12.5',
    rule: 'A restarted orchestrator accepts no note under an older member table.',
    patches: [patch('orchestrator/orchestrator', 'this.committee.epoch < this.progress.epoch', 'false')],
    killers: [test('orchestrator/orchestrator')],
  },
  {
    name: 'dismissed-guards-return',
    section: '12.1',
    rule: 'A change of the operators does not record a dismissed guard again.',
    patches: [patch('cli/guards/keep-guards', 'tables.some(', '[newest].some(')],
    killers: [test('cli/guards/keep-guards')],
  },
];
