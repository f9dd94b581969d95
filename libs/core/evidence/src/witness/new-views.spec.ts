import { NULL_DIGEST, sequence, view, type NewView, type Signed, type ViewChange } from '@concordat/protocol';
import { digestOf } from '../testing/swarm';
import { describe as inWords, ObservedSwarm } from './testing/observed-swarm';

const NONE = { view: view(1), sequence: sequence(0) };

/**
 * A fixture in which members 1, 2 and 3 request a change to view 1, whose leader is member 1. One of the three members
 * has prepared batch A at sequence 1.
 */
class NewViewScene {
  readonly swarm = new ObservedSwarm();
  readonly parts = [1, 2, 3].map((sender) =>
    this.swarm.signMessage<'viewChange'>(sender, {
      kind: 'viewChange',
      ...NONE,
      stable: undefined,
      prepared: sender === 2 ? [this.swarm.prepared({ view: 0, sequence: 1, says: 'A' })] : [],
    }),
  );

  newView(...digests: readonly string[]): Signed<NewView> {
    return this.swarm.signMessage<'newView'>(1, {
      kind: 'newView',
      ...NONE,
      viewChanges: this.parts.map(({ sender, digest }) => ({ sender, digest })),
      entries: digests.map((says, at) => ({
        sequence: sequence(at + 1),
        digest: says === '' ? NULL_DIGEST : digestOf(says),
      })),
    });
  }

  read(...messages: readonly Signed<ViewChange | NewView>[]): string[] {
    return messages.flatMap((message) => inWords(this.swarm.witness.read(message)));
  }
}

describe('a passive monitor that checks PBFT NEW-VIEW messages', () => {
  const PROOF = ['proof 1 contradictory-new-view'];
  const rows = [
    { name: 'accepts a NEW-VIEW with the prepared batch', entries: ['A'], found: [] },
    { name: 'reports a NEW-VIEW that omits the prepared batch', entries: [], found: PROOF },
    { name: 'reports a NEW-VIEW with a null batch instead of the prepared one', entries: [''], found: PROOF },
    { name: 'reports a NEW-VIEW with an extra batch', entries: ['A', 'B'], found: PROOF },
  ];

  it.each(rows)('$name, when the VIEW-CHANGEs arrive first', ({ entries, found }) => {
    const scene = new NewViewScene();
    expect(scene.read(...scene.parts, scene.newView(...entries))).toEqual(found);
  });

  it.each(rows)('$name, when the VIEW-CHANGEs arrive later', ({ entries, found }) => {
    const scene = new NewViewScene();
    expect(scene.read(scene.newView(...entries), ...scene.parts.slice(0, 2))).toEqual([]);
    expect(scene.read(...scene.parts.slice(2))).toEqual(found);
    expect(scene.read(scene.newView(...entries), ...scene.parts)).toEqual([]);
  });

  it('reports an invalid NEW-VIEW despite a flood of VIEW-CHANGEs from another member', () => {
    const scene = new NewViewScene();
    scene.read(...scene.parts);
    for (let at = 2; at < 200; at++) {
      const far = {
        kind: 'viewChange',
        view: view(at),
        sequence: sequence(0),
        stable: undefined,
        prepared: [],
      } as const;
      scene.read(scene.swarm.signMessage<'viewChange'>(0, far));
    }
    expect(scene.read(scene.newView())).toEqual(PROOF);
  });

  it('reports a leader whose PRE-PREPARE and NEW-VIEW propose different batches for the same view and sequence', () => {
    const scene = new NewViewScene();
    scene.read(scene.newView('A'));
    const { swarm } = scene;
    expect(swarm.observe(swarm.statement('prePrepare', 1, { view: 1, sequence: 1, says: 'B' }))).toEqual([
      'proof 1 prePrepare',
    ]);
  });

  it('reports a member whose PREPARE, embedded in a VIEW-CHANGE, conflicts with a PREPARE seen from it earlier', () => {
    const scene = new NewViewScene();
    const { swarm } = scene;
    swarm.observe(swarm.statement('prepare', 3, { sequence: 1, says: 'B' }));
    expect(scene.read(...scene.parts)).toEqual(['proof 3 prepare']);
  });
});
