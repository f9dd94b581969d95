import { patch, test } from './build.mjs';

/** Mutants of the rollback, the pause and the restore of applications. */
export const APPLICATION_REPAIRS = [
  {
    name: 'app-rollback-ignores-hash',
    section: '19.7',
    rule: 'A rollback deploys only the code that it names.',
    patches: [patch('shared-state/applications/app-rollback', ' || previous.sha256 !== sha256', '')],
    killers: [test('shared-state/applications/app-rollback', 'fails if it names another code')],
  },
  {
    name: 'app-rollback-ignores-version',
    section: '19.7',
    rule: 'A rollback deploys only the version that it names.',
    patches: [patch('shared-state/applications/app-rollback', 'previous.version !== version || ', '')],
    killers: [test('shared-state/applications/app-rollback', 'fails if it names another version')],
  },
  {
    name: 'app-rollback-flips-forward',
    section: '19.7',
    rule: 'A second rollback does not undo the first.',
    patches: [
      patch(
        'shared-state/applications/app-deployments',
        'apps.previous.delete(app.name);',
        'keepPrevious(apps, record);',
      ),
    ],
    killers: [
      test('shared-state/applications/app-rollback', 'cannot be repeated, or bring back the code that it replaced'),
    ],
  },
  {
    name: 'app-terms-replace-previous-code',
    section: '19.7',
    rule: 'A change of terms keeps the previous code.',
    patches: [patch('shared-state/applications/app-rollback', 'current.sha256 === next.sha256', 'false')],
    killers: [
      test(
        'shared-state/applications/app-rollback',
        'returns to the code before a change of terms, and keeps the current terms, the data and a pause',
      ),
    ],
  },
  {
    name: 'app-rollback-keeps-new-sandbox',
    section: '19.7',
    rule: 'The previous code returns with its sandbox.',
    patches: [patch('shared-state/applications/app-rollback', '{ sandbox: _, ...app }', 'app')],
    killers: [
      test(
        'shared-state/applications/app-rollback',
        'returns an application of protocol 4 from bad code to its sandbox',
      ),
    ],
  },
  {
    name: 'app-previous-code-in-protocol-4',
    section: '19.7',
    rule: 'Protocol 4 stores no previous code.',
    patches: [
      patch('shared-state/applications/app-deployments', 'hasAppRepairs(this.runtime.basis().committee.table)', 'true'),
    ],
    killers: [
      test(
        'shared-state/applications/app-rollback',
        'returns an application of protocol 4 from bad code to its sandbox',
      ),
    ],
  },
  {
    name: 'app-repairs-outlive-removal',
    section: '19.7',
    rule: 'A removal deletes the previous code, the pause and the restore.',
    patches: [patch('shared-state/applications/app-registry', '[this.previous, this.pauses, this.restores]', '[]')],
    killers: [test('shared-state/applications/app-rollback', 'does not return to the code of a removed application')],
  },
  {
    name: 'app-pause-allows-calls',
    section: '19.8',
    rule: 'A paused application runs no call.',
    patches: [patch('shared-state/applications/app-pauses', "kind === 'calls'", 'false')],
    killers: [
      test(
        'shared-state/applications/app-pauses',
        'refuses new calls until it ends, but neither queries nor the repetition of a call',
      ),
    ],
  },
  {
    name: 'app-lone-pause-ignores-terms',
    section: '19.8',
    rule: 'One operator pauses only if the terms allow it.',
    patches: [patch('shared-state/changes/lone-operators', 'record.lone_pause !== true', 'false')],
    killers: [test('shared-state/applications/app-pauses', 'needs the threshold unless the terms allow one operator')],
  },
  {
    name: 'app-lone-pause-repeats',
    section: '19.8',
    rule: 'One operator cannot pause again after each resume.',
    patches: [patch('shared-state/changes/lone-operators', 'minutes > 0', 'false')],
    killers: [
      test(
        'shared-state/applications/app-pauses',
        'cannot be repeated by the same operator for a day after it was resumed',
      ),
    ],
  },
  {
    name: 'app-lone-resume',
    section: '19.8',
    rule: 'Resuming needs the threshold.',
    patches: [patch('shared-state/changes/lone-operators', ' && this.apps.pauses.get(request.app) === undefined', '')],
    killers: [test('shared-state/applications/app-pauses', 'needs the threshold')],
  },
  {
    name: 'app-old-approval-resumes',
    section: '19.8',
    rule: 'An approval ends only a pause that its signer has seen.',
    patches: [patch('shared-state/changes/effects', 'pause.revision > revision', 'false')],
    killers: [test('shared-state/applications/app-pauses', 'is not ended by approvals from before it began')],
  },
  {
    name: 'app-approvals-outlive-removal',
    section: '19.8',
    rule: 'A removal cancels the approvals of repairs.',
    patches: [patch('shared-state/changes/effects', 'this.targets.canRepairApps()', 'false')],
    killers: [test('shared-state/applications/app-pauses', 'loses its approvals when the application is removed')],
  },
  {
    name: 'app-runs-during-restore',
    section: '19.9',
    rule: 'No function sees partly restored data.',
    patches: [patch('shared-state/applications/app-pauses', 'apps.isRestoring(app)', 'false')],
    killers: [
      test(
        'shared-state/applications/app-restore',
        'runs no function before its last page, also after a deployment and in a successor',
      ),
    ],
  },
  {
    name: 'app-successor-forgets-restore',
    section: '19.9',
    rule: 'A successor inherits an unfinished restore.',
    patches: [patch('shared-state/successor-state', ', SPACES.applicationRestore', '')],
    killers: [
      test(
        'shared-state/applications/app-restore',
        'runs no function before its last page, also after a deployment and in a successor',
      ),
    ],
  },
  {
    name: 'app-restore-accepts-any-page',
    section: '19.9',
    rule: 'A page must have the approved digest.',
    patches: [
      patch(
        'shared-state/applications/app-restore',
        'restore?.next !== pageDigest(hash, page)',
        'restore === undefined',
      ),
    ],
    killers: [test('shared-state/applications/app-restore', 'accepts only the next page of the approved data')],
  },
  {
    name: 'app-restore-pages-are-unchained',
    section: '19.9',
    rule: "A page's digest covers the later pages.",
    patches: [patch('shared-state/applications/restore-pages', '${next}', '')],
    killers: [test('shared-state/applications/app-restore', 'accepts only the next page of the approved data')],
  },
  {
    name: 'app-restore-keeps-other-keys',
    section: '19.9',
    rule: 'A restore deletes all other keys.',
    patches: [patch('shared-state/applications/app-restore', 'others.length < BOUNDS.keysAtOnce', 'true')],
    killers: [
      test(
        'shared-state/applications/app-restore',
        'deletes at most 1,000 keys in one request, and all of them in the end',
      ),
    ],
  },
  {
    name: 'app-restore-exceeds-quota',
    section: '19.9',
    rule: 'Restored data fits into the quota.',
    patches: [patch('shared-state/applications/app-restore', 'bytes > max', 'false')],
    killers: [test('shared-state/applications/app-restore', 'begins only if the data fits into the limit quota_bytes')],
  },
  {
    name: 'app-restore-exceeds-approved-size',
    section: '19.9',
    rule: 'Restored data has the approved size.',
    patches: [patch('shared-state/applications/app-restore', 'return hasApprovedSize', 'return true')],
    killers: [test('shared-state/applications/app-restore', 'refuses a page with more bytes than approved')],
  },
  {
    name: 'app-restore-writes-invalid-values',
    section: '19.9',
    rule: 'Restored values are JSON.',
    patches: [patch('shared-state/applications/app-restore', ' || !entries.every(isAppEntry)', '')],
    killers: [test('shared-state/applications/app-restore', 'refuses a page with a value that is not JSON')],
  },
  {
    name: 'app-restore-reveals-digest',
    section: '19.9',
    rule: 'A restricted client cannot test guesses of the data.',
    patches: [patch('shared-state/applications/app-registry', '!isRestricted &&', 'true &&')],
    killers: [
      test(
        'shared-state/applications/app-restore',
        'tells a restricted client that the data is partial, but no digest',
      ),
    ],
  },
  {
    name: 'app-restore-repeats-by-mistake',
    section: '19.9',
    rule: 'A repeated command does not restore the data a second time.',
    patches: [patch('cli/applications/restore', 'options.again !== true', 'false')],
    killers: [
      test('cli/commands/coordination/app', 'keeps later calls if it is repeated after its end, unless it has --again'),
    ],
  },
  {
    name: 'app-restore-accepts-damaged-file',
    section: '19.9',
    rule: 'A damaged export is refused.',
    patches: [patch('cli/applications/data-file', 'header.sha256 !== checksumOf(pairs)', 'false')],
    killers: [test('cli/commands/coordination/app', 'refuses a damaged or wrong file, even with --force')],
  },
  {
    name: 'app-export-has-partial-data',
    section: '19.9',
    rule: 'An export never has partly restored data.',
    patches: [patch('cli/applications/export', 'restore?.partial !== true && ', '')],
    killers: [
      test(
        'cli/commands/coordination/app',
        'continues after an interruption, during which the data cannot be exported',
      ),
    ],
  },
];
