import { clientEntries, clientScenarios, describeClients } from './client-bench';

const run = (decided: number) => ({
  decided,
  elapsedMs: 2_000,
  p50Ms: 1,
  p99Ms: 2,
  failures: { busy: 1 },
  memoryMb: [null, decided],
});

describe('the client benchmark', () => {
  it('compares each run with the baseline run from the same repetition', () => {
    const decided = [
      [100, 1_000, 400],
      [200, 2_000, 100],
    ];
    const entries = clientEntries(
      clientScenarios(8)
        .slice(0, 2)
        .map((scenario, index) => ({ scenario, runs: decided[index]?.map(run) ?? [] })),
    );
    expect(entries).toMatchObject([
      { scenario: 'signed-clients', in_flight: 8, decisions_per_s: 200, ratio: 1 },
      { scenario: 'client-http-signed', in_flight: 8, decisions_per_s: 100, ratio: 2, member_rss_mb_max: 2_000 },
    ]);
    expect(describeClients(entries)).toContain('client-http-signed: 3 failed: busy');
  });
});
