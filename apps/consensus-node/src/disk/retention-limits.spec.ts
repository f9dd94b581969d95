import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MEBIBYTE, retentionLimits, type RetentionSettings } from './retention-limits';

describe('the size limit of a data directory', () => {
  let folder: string;
  beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'concordat-limits-'))));
  afterEach(() => rmSync(folder, { recursive: true }));

  /** Returns the limit with which a member starts. All sizes are in MiB. */
  function start(free: number, size: number, more: Partial<RetentionSettings> = {}): number {
    const settings = {
      RETAIN_SEQUENCES: 0,
      RETAIN_MEBIBYTES: 'auto',
      RETAIN_NEW_PERCENT: 70,
      RETAIN_AGE_MS: 0,
    } as const;
    const space = { freeBytes: free * MEBIBYTE, sizeBytes: size * MEBIBYTE };
    const { bytes } = retentionLimits({ ...settings, DATA_DIR: folder, ...more }, space);
    writeFileSync(join(folder, 'votes-1.log'), '');
    return bytes / MEBIBYTE;
  }

  it('is a share of the space that was free at first, and grows with the volume', () => {
    expect([start(500, 1_000), start(100, 1_000), start(1_100, 2_000)]).toEqual([350, 350, 700]);
  });

  it('is absent if the directory was created without RETAIN_NEW_PERCENT', () => {
    expect([start(500, 1_000, { RETAIN_NEW_PERCENT: 0 }), start(500, 1_000)]).toEqual([Infinity, Infinity]);
  });

  it('follows RETAIN_MEBIBYTES if that is set, also to 0', () => {
    expect([20, 0].map((RETAIN_MEBIBYTES) => start(500, 1_000, { RETAIN_MEBIBYTES }))).toEqual([20, Infinity]);
  });

  it.each(['', '0.', '0.0', 'x'])('does not shrink if its file is damaged and contains %j', (text) => {
    start(500, 1_000);
    writeFileSync(join(folder, 'disk-share'), text);
    expect(start(500, 1_000)).toBe(700);
  });
});
