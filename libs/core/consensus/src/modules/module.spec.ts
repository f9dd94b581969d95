import { PageTree } from '@concordat/page-tree';
import {
  asciiBytes,
  CATEGORIES,
  createBatch,
  LayoutError,
  OUTCOMES,
  portableHash,
  utf8Text,
  type Category,
  type Envelope,
  type Millis,
  type Sequence,
} from '@concordat/protocol';
import type { Execution, Ledger } from '../ledger';
import { sharedRootOf } from '../state-layout';
import { envelopeOf, testCommittee, testLedger } from '../testing/fixtures';
import { nextEpochOf, OPERATOR } from '../testing/system';
import type { Module } from './module';
import { resultsOf } from './results';

/** Returns a module that stores the last value. Its view lists the calls that it has received. */
const recorder = (name: string, ...categories: Module['categories']): Module<readonly string[], string> => ({
  name,
  categories,
  create({ committee }) {
    const calls = [`create in epoch ${committee.epoch}`];
    let last = '';
    return {
      execute({ request, index, sequence, time }) {
        const text = JSON.parse(utf8Text(request.value)) as string;
        calls.push(`execute ${text}: index ${index}, sequence ${sequence}, time ${time}`);
        if (text === 'bad') return { outcome: 'invalid' };
        last = text;
        return { outcome: 'decided', result: `${name} ${text}` };
      },
      encode: (writer) => void writer.text(last),
      restore(reader) {
        last = reader.text(8);
        calls.push(`restore ${last}`);
      },
      beginEpoch: (next) => void calls.push(`begin epoch ${next.committee.epoch}`),
      endBatch: () => void calls.push('end batch'),
      view: () => calls,
    };
  },
});

/** Returns a module that stores each value in a page tree. Its view is the number of values. */
const paged = (name: string, ...categories: Module['categories']): Module<number> => ({
  name,
  categories,
  create({ hash }) {
    let tree = new PageTree(hash);
    let revision = 0;
    return {
      execute({ request }) {
        tree.put(asciiBytes(String(++revision)), request.value);
        return { outcome: 'decided' };
      },
      pages: () => (revision === 0 ? undefined : { version: tree.commit(), revision }),
      encode: () => undefined,
      restore(_, pages) {
        tree = new PageTree(hash, pages!.version);
        revision = pages!.revision;
      },
      beginEpoch: () => undefined,
      view: () => revision,
    };
  },
});

const first = recorder('first', 'general');
const second = recorder('second', 'configuration');
const tree = paged('tree', 'model_update');

const ledgerOf = (...modules: Module[]): Ledger => testLedger(testCommittee(), modules);
const execute = (ledger: Ledger, ...envelopes: Envelope[]): Execution =>
  ledger.execute((ledger.executed + 1) as Sequence, createBatch(portableHash, 1000 as Millis, envelopes));

describe('a state machine built from modules that each execute certain request categories', () => {
  it.each<[string, Module[], string]>([
    ['two modules claim one category', [first, recorder('other', 'general')], 'first and other both claim'],
    ['a module claims the system category', [recorder('other', 'system' as 'general')], 'belongs to the engine'],
    ['two modules have the same name', [first, recorder('first')], 'must be unique: first, first'],
    ['two modules use the Merkle tree store', [tree, first, paged('other')], 'these do: tree, other'],
  ])('cannot be created if %s', (_, modules, message) => expect(() => ledgerOf(...modules)).toThrow(message));

  it('throws when asked for the state of a module that it does not contain', () => {
    expect(() => ledgerOf(first).moduleView(second)).toThrow('does not run the module second');
  });
});

describe('a state machine module', () => {
  it('executes only the unexpired, non-duplicate requests of its categories, and is notified at the end of every batch', () => {
    const ledger = ledgerOf(first, second);
    const twice = envelopeOf('A', { count: 2 });
    execute(ledger, twice, twice, envelopeOf('B', { expiresAt: 999 }), envelopeOf('C', { category: 'model_update' }));
    ledger.execute(2 as Sequence, undefined);
    expect(ledger.moduleView(first)).toEqual([
      'create in epoch 0',
      'execute A: index 0, sequence 1, time 1000',
      'execute A: index 1, sequence 1, time 1000',
      'end batch',
      'end batch',
    ]);
    expect(ledger.moduleView(second)).toEqual(['create in epoch 0', 'end batch', 'end batch']);
  });

  it('can mark a request as invalid, and a later request with the same nonce then counts as a duplicate', () => {
    const ledger = ledgerOf(first);
    const { outcomes } = execute(ledger, envelopeOf('A', { text: 'bad' }), envelopeOf('A'), envelopeOf('B'));
    expect([...outcomes]).toEqual([OUTCOMES.invalid, OUTCOMES.duplicate, OUTCOMES.decided]);
    expect(ledger.totalDecided).toBe(1);
  });

  it('returns its results separately from those of other modules', () => {
    const ledger = ledgerOf(first, second);
    const a = envelopeOf('A');
    const b = envelopeOf('B', { category: 'configuration' });
    const partlyUsed = envelopeOf('A', { count: 3 });
    const block = execute(ledger, a, b, partlyUsed);
    expect(resultsOf(first, block)).toEqual([
      { envelope: a.id, results: ['first A'] },
      { envelope: partlyUsed.id, results: [null, 'first A', 'first A'] },
    ]);
    expect(resultsOf(second, block)).toEqual([{ envelope: b.id, results: ['second B'] }]);
    expect(resultsOf(first, execute(ledger, envelopeOf('C', { text: 'bad' })))).toEqual([]);
  });

  it('has its state restored before it is notified of the new epoch, when the cluster is reconfigured', () => {
    const ending = testLedger(testCommittee(4, { operators: [OPERATOR] }), [first]);
    execute(ending, envelopeOf('A'));
    const next = nextEpochOf(ending);
    expect(next.moduleView(first)).toEqual(['create in epoch 0', 'restore A', 'begin epoch 1']);
  });
});

it("if no state machine module handles a request's category, application requests still succeed, but requests for built-in features are invalid", () => {
  const outcomeOf = (category: Category): number | undefined =>
    execute(ledgerOf(), envelopeOf('A', { category })).outcomes[0];
  const invalid = CATEGORIES.filter((category) => outcomeOf(category) === OUTCOMES.invalid);
  expect(invalid).toEqual(['system', 'swarm_key', 'ballot', 'ballot_key', 'log_head', 'state']);
  expect(outcomeOf('general')).toBe(OUTCOMES.decided);
});

describe('the serialized state of a state machine that consists of modules', () => {
  /** Returns a ledger that has executed one request for each of the test modules. */
  function written(...modules: Module[]): Ledger {
    const ledger = ledgerOf(...modules);
    const others = (['configuration', 'model_update'] as const).map((category) =>
      envelopeOf(category, { category, text: 'B' }),
    );
    execute(ledger, envelopeOf('A'), ...others);
    return ledger;
  }

  it("ends with each module's state, in the order in which the modules were registered", () => {
    expect([...written(first, second).encode().slice(-4)]).toEqual([1, 0x41, 1, 0x42]);
    expect([...written(second, first).encode().slice(-4)]).toEqual([1, 0x42, 1, 0x41]);
  });

  it("preserves a module's Merkle root, even if that module was not registered first", () => {
    expect(sharedRootOf(ledgerOf(first, tree).encode())).toBeUndefined();
    const ledger = written(first, tree);
    expect(sharedRootOf(ledger.encode())).toEqual({ pages: ledger.pages()?.digest, revision: 1 });
    const restored = ledgerOf(first, tree);
    restored.restore(ledger.encode(), ledger.pages());
    expect(restored.moduleView(tree)).toBe(1);
    expect(restored.checkpoint().content).toEqual(ledger.checkpoint().content);
  });

  it.each<[string, Module[], Module[], RegExp]>([
    ['one more module', [first, second], [first], /2 unexpected bytes follow .* runs: first$/],
    ['one module fewer', [first], [first, second], /the module second cannot read its state: .* runs: first, second$/],
    ['an extra module that uses a Merkle tree', [tree], [], /no module uses pages.* runs: none$/],
  ])('fails to load, changing nothing, if the state machine that wrote it had %s', (_, writers, readers, message) => {
    const source = written(...writers);
    const ledger = ledgerOf(...readers);
    const before = ledger.encode();
    const restore = (): void => ledger.restore(source.encode(), source.pages());
    expect(restore).toThrow(LayoutError);
    expect(restore).toThrow(message);
    expect(ledger.encode()).toEqual(before);
  });
});
