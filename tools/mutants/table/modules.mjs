import { patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

const STATES = 'consensus/modules/module-states';

/**
 * Mutants of the rules by which the engine runs modules, and of the standard modules' hooks.
 *
 * @type {readonly Mutant[]}
 */
export const MODULES = [
  {
    name: 'category-claimed-twice',
    section: '9',
    rule: 'At most one module executes the requests of a category.',
    patches: [patch(STATES, 'invariant(other === undefined,', 'invariant(other !== null,')],
    killers: [test('consensus/modules/module')],
  },
  {
    name: 'two-modules-with-pages',
    section: '9',
    rule: 'At most one module has pages, because the state digest covers only one page tree.',
    patches: [patch(STATES, 'paged.length <= 1', 'paged.length >= 0')],
    killers: [test('consensus/modules/module')],
  },
  {
    name: 'unclaimed-request-decided',
    section: '9',
    rule: 'A request that members must interpret is invalid if no module claims its category.',
    patches: [patch('consensus/ledger', 'ORDINARY.has(request.category)', 'ORDINARY.size > 0')],
    killers: [test('consensus/modules/module')],
  },
  {
    name: 'module-outcome-ignored',
    section: '9',
    rule: 'A request that its module rejects has the outcome `invalid`.',
    patches: [patch('consensus/ledger', 'return OUTCOMES[outcome];', 'return OUTCOMES.decided;')],
    killers: [test('consensus/modules/module')],
  },
  {
    name: 'results-of-another-module',
    section: '9',
    rule: 'The results of one module are never reported as those of another module.',
    patches: [patch('consensus/modules/results', 'block.results?.get(module)', 'block.results?.values().next().value')],
    killers: [test('consensus/modules/module')],
  },
  {
    name: 'state-of-further-modules',
    section: '9',
    rule: "A state with bytes after those of the member's last module is not restored.",
    patches: [patch(STATES, 'reader.left > 0', 'reader.left < 0')],
    killers: [test('consensus/modules/module')],
  },
  {
    name: 'modules-not-restored',
    section: '9',
    rule: "A restart or a state transfer replaces the modules' states.",
    patches: [patch('consensus/ledger', '    this.modules = modules;\n', '')],
    killers: [
      test(
        'simulator/examples/counter',
        'keeps its count through a crash, a state transfer and a membership change, as the only module',
      ),
    ],
  },
  {
    name: 'modules-miss-the-epoch',
    section: '9',
    rule: 'Every module begins the next epoch when the final state of an epoch is restored.',
    patches: [patch('consensus/ledger', 'modules.beginEpoch(this.contextOf(this.committee));', '')],
    killers: [test('consensus/modules/module')],
  },
  {
    name: 'modules-miss-the-batch-end',
    section: '9',
    rule: 'Every module is called at the end of each sequence.',
    patches: [
      patch('consensus/ledger', 'this.modules.endBatch();', 'if (batch !== undefined) this.modules.endBatch();'),
    ],
    killers: [test('consensus/modules/module')],
  },
  {
    name: 'swarm-key-outlives-its-epoch',
    section: '9',
    rule: 'Each epoch generates its own swarm key.',
    patches: [patch('modules/swarm-key/module', 'agreement = agreementOf(next);', '')],
    killers: [test('modules/swarm-key/module')],
  },
  {
    name: 'heads-forgotten-with-the-epoch',
    section: '12',
    rule: 'Witnessed heads carry over into the next epoch.',
    patches: [patch('modules/log-heads/module', 'logHeadsOf(next, heads.all)', 'logHeadsOf(next, [])')],
    killers: [test('modules/log-heads/log-heads')],
  },
  {
    name: 'shared-state-misses-the-epoch',
    section: '14',
    rule: 'Expiry votes of different epochs do not add up.',
    patches: [
      patch('modules/shared-state/module', 'state.beginEpoch({ ...next, sandbox: quickJsSandbox })', 'undefined'),
    ],
    killers: [test('modules/shared-state/module')],
  },
  {
    name: 'work-limit-per-request',
    section: '14',
    rule: 'The requests of one envelope share one work limit.',
    patches: [patch('modules/shared-state/module', 'if (open?.envelope !== envelope) open =', 'open =')],
    killers: [test('modules/shared-state/module')],
  },
];
