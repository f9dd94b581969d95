import type { Effect, TimerId } from '@concordat/consensus';
import { epoch, Epochs, portableHash, sequence, ZERO_DIGEST, type EpochChange } from '@concordat/protocol';
import { HostStoppedError } from './halt';
import { Bench } from './testing/bench';
import { COMMITTEE, envelopeOf, persistState, prepareFrom, SELF } from './testing/messages';

/**
 * Returns a fixture whose epoch ends with the next PREPARE from member 0. The disk sync that records the end of the
 * epoch stays pending until the test completes it.
 */
function ending({ keyChanges = false } = {}) {
  const members = COMMITTEE.table.members.map((member, index) =>
    keyChanges && index === SELF ? { ...member, publicKey: new Uint8Array(32).fill(99) } : member,
  );
  const content = { stateDigest: ZERO_DIGEST, boundary: sequence(64), nextTableHash: ZERO_DIGEST };
  const change: EpochChange = {
    table: { ...COMMITTEE.table, epoch: epoch(1), baseSequence: sequence(64), members },
    certificate: { sequence: sequence(64), content, signatures: [] },
  };
  const epochs = new Epochs(portableHash, COMMITTEE.table);
  epochs.add(change);
  const bench = new Bench({}, { epochs }).started();
  const end: Effect = { kind: 'epochEnded', change };
  const timer = (id: TimerId): Effect => ({ kind: 'startTimer', timer: id, delayMs: 5 });
  bench.log.syncs.held = true;
  bench.replica.on('prepare 1 of 0', timer('status'), persistState(64), end, timer('progress'));
  bench.host.receive(prepareFrom(0, 1));
  return bench;
}

async function begin(bench: Bench): Promise<void> {
  await bench.settle();
  bench.log.syncs.let();
  await bench.settle();
}

describe("an epoch change (reconfiguration) in the replica's I/O runtime", () => {
  it('stops the old replica, and starts the next epoch only after the state is durable', async () => {
    const bench = ending();
    bench.host.receive(prepareFrom(2, 1));
    await bench.settle();
    bench.clock.advance(10);
    await bench.settle();
    expect([bench.take(), bench.host.state]).toEqual([['step prepare 1 of 0', 'append state', 'sync begins'], 'ended']);
    await begin(bench);
    expect([bench.take(), bench.host.state]).toEqual([
      ['sync ends', 'began epoch 1', 'step start', 'step drained'],
      'running',
    ]);
  });

  it('passes requests submitted during the change to the next epoch, in order', async () => {
    const bench = ending();
    const before = bench.submit(envelopeOf(1));
    await bench.settle();
    const meanwhile = bench.submit(envelopeOf(2));
    for (const nonce of [1, 2]) bench.replica.on(`submit ${nonce}`, { kind: 'admitted', envelope: envelopeOf(nonce) });
    await begin(bench);
    expect(bench.take().slice(-5)).toEqual([
      'step start',
      'step drained',
      'step submit 1',
      'step submit 2',
      'step drained',
    ]);
    expect(await Promise.all([before, meanwhile])).toEqual([undefined, undefined]);
  });

  it('rejects a waiting request if the member that signed it has a different key in the new epoch', async () => {
    const bench = ending({ keyChanges: true });
    const answer = bench.submit(envelopeOf(1));
    await begin(bench);
    expect(await answer).toMatchObject({ code: 'wrong_epoch' });
    expect(bench.take()).not.toContain('step submit 1');
  });

  it('does not start the next epoch during shutdown, and rejects pending submissions', async () => {
    const bench = ending();
    const told = expect(bench.submit(envelopeOf(1))).rejects.toBeInstanceOf(HostStoppedError);
    await bench.settle();
    const stopped = bench.stop();
    await begin(bench);
    await Promise.all([stopped, told]);
    expect([bench.host.state, bench.host.runtime.committee.epoch]).toEqual(['stopped', 0]);
  });
});
