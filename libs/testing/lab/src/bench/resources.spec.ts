import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { costOfDecision, resourcesOf } from './resources';

const METRICS = `process_cpu_seconds_total 1.5
consensus_sent_bytes_total{kind="commit"} 40
consensus_sent_bytes_total{kind="prepare"} 2
consensus_received_bytes_total{kind="commit"} 7
`;

describe('CPU, disk and network usage in a benchmark', () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'concordat-resources-'));
  let server: Server;
  beforeAll(async () => {
    mkdirSync(join(dataDir, 'index'));
    writeFileSync(join(dataDir, 'decisions-1.log'), 'x'.repeat(100));
    writeFileSync(join(dataDir, 'index/000005.ldb'), 'x'.repeat(11));
    writeFileSync(join(dataDir, 'votes-1.log'), 'does not count: it is cut again and again');
    server = createServer((_, response) => response.end(METRICS));
    await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  });
  afterAll(() => {
    server.close();
    rmSync(dataDir, { recursive: true });
  });

  it('is summed over all members', async () => {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const two = await resourcesOf([
      { url, dataDir },
      { url, dataDir },
    ]);
    expect(two).toEqual({ cpuUs: 3_000_000, diskBytes: 222, sentBytes: 84, receivedBytes: 14 });
  });

  it('is reported per decision and per member', () => {
    const [before, after] = [1, 5].map((n) => ({
      cpuUs: n * 1_000,
      diskBytes: n * 600,
      sentBytes: n * 400,
      receivedBytes: n * 1_200,
    })) as [Parameters<typeof costOfDecision>[0], Parameters<typeof costOfDecision>[1]];
    const expected = { cpu_us: 100, disk_bytes: 60, sent_bytes: 40, received_bytes: 120 };
    expect(costOfDecision(before, after, 4, 10)).toEqual(expected);
    expect(costOfDecision(before, after, 4, 0)).toBeUndefined();
  });
});
