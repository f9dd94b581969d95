import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { resultsOf, type Module } from '@concordat/consensus';
import { envelopeOf, testCommittee, testLedger } from '@concordat/consensus/testing';
import { STANDARD_MODULES } from '@concordat/modules';
import {
  asciiBytes,
  createBatch,
  OUTCOMES,
  portableHash,
  type EngineName,
  type Envelope,
  type Millis,
  type Sequence,
} from '@concordat/protocol';
import { CALM, Random, runSchedule, START } from '../index';
import { stubKey } from '../keys/stub-keys';
import { cutOff, Scene } from '../testing/scene';
import { counterModule } from './counter';

const NODES = [0, 1, 2, 3, 4];

/** A swarm of four members and one observer, with a client that adds to the counter. */
class CountingScene extends Scene {
  /** The sum of all amounts that the client has added. */
  total = 0;
  private nonce = 0n;
  private readonly publicKey = this.cluster.signatures.addClient(stubKey(portableHash, new Random(7)));

  constructor(engine: EngineName, modules: readonly Module[]) {
    const membership = { ...CALM.membership, observers: 1, retain: 2 };
    super({ engine, protocol: 2, modules, membership, replica: { ...CALM.replica, snapshotGap: 4 } });
  }

  /** Adds 1, 2, ... `last`, each after member 0 has executed the previous amount. Two members get each request. */
  add(last: number): void {
    for (let amount = 1; amount <= last; amount++) {
      const envelope = this.envelopeOf(amount);
      for (const member of [0, 2]) this.cluster.submit(member, envelope);
      this.total += amount;
      this.until(() => this.count(0) === this.total);
    }
  }

  count(node: number): number | undefined {
    return this.cluster.member(node).engine?.moduleView(counterModule);
  }

  private envelopeOf(amount: number): Envelope {
    const request = {
      category: 'resource_allocation',
      value: asciiBytes(String(amount)),
      expiresAt: (START + 100_000) as Millis,
      priority: 'normal',
      proposer: '',
      metadata: new Uint8Array(0),
    } as const;
    const signer = { kind: 'client', publicKey: this.publicKey } as const;
    return this.cluster.signatures.signEnvelope({ signer, firstNonce: ++this.nonce, requests: [request] });
  }
}

describe('the example state machine module (a counter) of docs/extending.md', () => {
  it('matches the code in the docs', () => {
    const page = readFileSync(join(__dirname, '../../../../../docs/extending.md'), 'utf8');
    expect(page).toContain(`\`\`\`ts\n${readFileSync(join(__dirname, 'counter.ts'), 'utf8')}\`\`\``);
  });

  it('rejects every value that is not a positive integer, and an amount that would overflow', () => {
    const ledger = testLedger(testCommittee(), [counterModule]);
    const texts = ['0', '-1', '1.5', '"1"', '{', '', String(Number.MAX_SAFE_INTEGER)];
    const values = [asciiBytes('2'), Uint8Array.of(0xff), ...texts.map(asciiBytes)];
    const envelopes = values.map((value, at) => envelopeOf(`c${at}`, { category: 'resource_allocation', value }));
    const { outcomes } = ledger.execute(1 as Sequence, createBatch(portableHash, 1000 as Millis, envelopes));
    expect([...outcomes]).toEqual([OUTCOMES.decided, ...values.slice(1).map(() => OUTCOMES.invalid)]);
    expect(ledger.moduleView(counterModule)).toBe(2);
  });

  describe.each(['pbft', 'hotstuff'] as const)('on %s', (engine) => {
    it.each([
      ['when loaded after the standard modules', [...STANDARD_MODULES, counterModule]],
      ['as the only module', [counterModule]],
    ])('keeps its count through a crash, a state transfer and a membership change, %s', (_, modules) => {
      const scene = new CountingScene(engine, modules);
      const { cluster } = scene;
      scene.add(6);
      scene.until(() => scene.count(1) === 21 && scene.stable(1) > 0);
      const results = scene.blocks(0).flatMap((block) => resultsOf(counterModule, block));
      expect(results.flatMap((each) => each.results)).toEqual([1, 3, 6, 10, 15, 21]);

      // No time passes during the restart, so the count can only come from the member's own disk.
      scene.run(100);
      cluster.crash(1, 'for-good');
      expect(scene.count(1)).toBeUndefined();
      cluster.member(1).start();
      expect(scene.stable(1)).toBeGreaterThan(0);
      expect(scene.count(1)).toBe(21);

      // Member 3 misses more decisions than the others retain.
      const partition = cutOff(3);
      scene.impose(...partition);
      const missed = scene.executed(0) + 2;
      scene.add(20);
      expect([scene.count(3), cluster.epochs.takeovers]).toEqual([21, 0]);
      scene.lift(...partition);
      scene.until(() => scene.count(3) === scene.total);
      expect(cluster.epochs.takeovers).toBeGreaterThan(0);
      expect(scene.blocks(3).map(({ sequence }) => sequence)).not.toContain(missed);

      scene.change({ kind: 'join', node: 4 });
      scene.untilEpoch(1, ...NODES);
      expect(scene.hasVote(4)).toBe(true);
      scene.add(3);
      scene.settle();
      expect(NODES.map((node) => scene.count(node))).toEqual(NODES.map(() => 21 + 210 + 6));
    });

    it('violates no invariant under random faults when no other module is loaded', () => {
      const seeds = [1, 2, 3];
      const reports = seeds.map((seed) => runSchedule(seed, { engine, modules: [counterModule] }).report);
      expect(reports).toEqual(seeds.map(() => ''));
    });
  });
});
