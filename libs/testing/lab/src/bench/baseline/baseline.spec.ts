import { createClientSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import { asciiBytes, millis, ZERO_DIGEST } from '@concordat/protocol';
import { BareMember } from './bare-member';
import { compare, describeComparisons } from './comparison';

const suite = signatureSuite('ed25519');

/**
 * Creates four baseline members in one process. `run` executes all pending callbacks. Disk writes of the `stalled`
 * members never complete.
 */
function exchange(stalled: readonly number[] = [], spoil = (message: Buffer) => message) {
  const keys = [0, 1, 2, 3].map(() => suite.generate());
  const due: (() => void)[] = [];
  const sent: string[] = [];
  const members: BareMember[] = keys.map(
    ({ privateKey }, self) =>
      new BareMember({
        ...{ self, privateKey, publicKeys: keys.map(({ publicKey }) => publicKey), swarmId: ZERO_DIGEST },
        send(message, to) {
          sent.push(`${self} to ${to ?? 'all'}`);
          for (const [index, member] of members.entries())
            if (index !== self && index === (to ?? index)) due.push(() => member.receive(spoil(message)));
        },
        log: (_, onDurable) => stalled.includes(self) || due.push(onDurable),
        later: (callback) => due.push(callback),
      }),
  );
  const run = () => {
    while (due.length > 0) due.shift()!();
  };
  return { members, sent, run };
}

function envelope(requests: number): Uint8Array {
  const signer = createClientSigner({
    suite,
    privateKey: suite.generate().privateKey,
    hash: nativeHash,
    swarmId: ZERO_DIGEST,
  });
  const request = {
    value: asciiBytes('1'),
    category: 'general',
    priority: 'normal',
    proposer: '',
    metadata: new Uint8Array(0),
    expiresAt: millis(1),
  } as const;
  return signer.signEnvelope({ firstNonce: 1n, requests: Array.from({ length: requests }, () => request) }).bytes;
}

describe('the minimal protocol used as benchmark baseline', () => {
  it('responds to a client after one relay to the leader, one proposal and the votes of all members', () => {
    const [{ members, sent, run }, answer] = [exchange(), jest.fn()];
    members[2]!.propose(asciiBytes('{"value":1}'), answer);
    run();
    expect(sent).toEqual(['2 to 0', '0 to all', '1 to all', '2 to all', '3 to all']);
    expect(answer).toHaveBeenCalledTimes(1);
  });

  it.each([0, 2, 3])(
    'does not respond to the client while one member has not yet written the batch to disk (member %d)',
    (stalled) => {
      const [{ members, run }, answer] = [exchange([stalled]), jest.fn()];
      members[2]!.propose(asciiBytes('1'), answer);
      run();
      expect(answer).not.toHaveBeenCalled();
    },
  );

  it('orders signed client requests in batches of up to 500', () => {
    const [{ members, sent, run }, answer] = [exchange(), jest.fn()];
    for (let i = 0; i < 11; i++) members[0]!.submit(envelope(100), answer);
    run();
    expect(sent.filter((one) => one === '0 to all')).toHaveLength(3);
    expect(answer).toHaveBeenCalledTimes(11);
  });

  it('checks the signatures of clients and of members', () => {
    const { members, run } = exchange([], (message) => Buffer.from(message.with(40, message[40]! ^ 1)));
    const forged = envelope(1).map((byte, index) => (index === 50 ? byte ^ 1 : byte));
    expect(() => members[1]!.submit(forged, jest.fn())).toThrow('an envelope has an invalid signature');
    members[1]!.submit(envelope(1), jest.fn());
    expect(run).toThrow('a message has an invalid signature');
  });
});

describe("the benchmark's comparison of the service with a minimal baseline protocol", () => {
  const run = (decided: number, p50Ms: number) => ({
    decided,
    elapsedMs: 1000,
    p50Ms,
    p99Ms: 3 * p50Ms,
    cpuUs: 6000,
    failures: {},
  });

  it('reports the median ratio over all repetitions, ignoring repetitions without decisions', () => {
    const comparison = compare([
      { swarm: run(50, 20), bare: run(100, 10) },
      { swarm: run(150, 3), bare: run(200, 2) },
      { swarm: run(270, 6), bare: run(300, 5) },
      { swarm: run(270, 6), bare: run(0, 0) },
    ]);
    expect(comparison).toEqual({
      baseline: { decisions_per_s: 200, p50_ms: 5, p99_ms: 15, cpu_us: 30 },
      ratio: { decisions_per_s: 0.75, p50_ms: 1.5, p99_ms: 1.5, cpu_us: 1.33 },
    });
    expect(describeComparisons([{ scenario: 'envelopes', ...comparison }])[1]).toMatch(
      /envelopes\W+200\W+0\.75\W+5\W+1\.5/,
    );
  });

  it('is omitted if there are no measurements', () => {
    expect(compare([])).toBeUndefined();
    expect(describeComparisons([{ scenario: 'envelopes' }])).toEqual([]);
  });
});
