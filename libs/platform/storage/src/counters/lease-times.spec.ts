import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type LeaseTime, LeaseTimesFile } from './lease-times';

const TIMES: LeaseTime[] = [
  [7, 0, 45_000],
  [2 ** 40, 3, 1],
];

describe("the file that records how much of each lease's lifetime has elapsed", () => {
  let folder: string;
  let file: LeaseTimesFile;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lease-times-'));
    file = new LeaseTimesFile(folder, 'swarm');
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it('reads as empty before the first write, and keeps its previous content if a crash interrupts a write', async () => {
    expect(await file.read()).toEqual([]);
    await file.write(TIMES);
    writeFileSync(join(folder, 'lease-times.next'), 'half');
    expect(await file.read()).toEqual(TIMES);
    await file.write([]);
    expect(await file.read()).toEqual([]);
  });

  it('is rejected if any byte is changed, or its end is missing', async () => {
    await file.write(TIMES);
    const path = join(folder, 'lease-times');
    const bytes = readFileSync(path);
    for (let at = 0; at < bytes.length; at++)
      for (const damaged of [bytes.subarray(0, at), bytes.map((byte, index) => (index === at ? byte ^ 1 : byte))]) {
        writeFileSync(path, damaged);
        await expect(file.read()).rejects.toThrow('is damaged');
      }
  });

  it('is rejected if it was copied from another cluster', async () => {
    await new LeaseTimesFile(folder, 'other').write(TIMES);
    await expect(file.read()).rejects.toThrow('belongs to another swarm');
  });
});
