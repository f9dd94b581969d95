import { stripVTControlCharacters } from 'node:util';
import { createInvitation } from '@concordat/crypto';
import { ZERO_DIGEST } from '@concordat/protocol';
import jsQR from 'jsqr';
import { qrCodeLines } from './qr-code';

const SCALE = 3;
const MARGIN = 2;

function linkOf(origin: string, name: string): string {
  const scope = { privateKey: new Uint8Array(32), swarmId: ZERO_DIGEST, origin };
  return `${origin}/approve#invite=${createInvitation(scope, { name, invitedAt: 0, expiresAtSeconds: 2e9 })}`;
}

/** Draws the lines as a terminal with this background does, and scans them without trying the inverted image. */
function scan(lines: readonly string[], background: number): string | undefined {
  const rows = lines.flatMap((line) => {
    const paper = line.includes('48;5;231') ? 255 : background;
    const ink = line.includes('38;5;16') ? 0 : 255 - background;
    return ['▀█', '▄█'].map((inked) =>
      Array.from(stripVTControlCharacters(line), (cell) => (inked.includes(cell) ? ink : paper)),
    );
  });
  const size = SCALE * (rows.length + 2 * MARGIN);
  const cellAt = (pixel: number): number => Math.floor(pixel / SCALE) - MARGIN;
  const image = new Uint8ClampedArray(4 * size * size);
  for (let at = 0; at < size * size; at++)
    image.fill(rows[cellAt(at / size)]?.[cellAt(at % size)] ?? background, 4 * at, 4 * at + 4);
  return jsQR(image, size, size, { inversionAttempts: 'dontInvert' })?.data;
}

describe('the QR code of an invitation', () => {
  const usual = linkOf('https://approve.example.com', 'alice');

  it.each([0, 255])('can be scanned on a terminal with the background %i', (background) => {
    expect(scan(qrCodeLines(usual, 80)!, background)).toBe(usual);
  });

  it('fits 80 columns with the longest origin and name', () => {
    const longest = linkOf('https://'.padEnd(256, 'a'), 'a'.repeat(40));
    expect(scan(qrCodeLines(longest, 80)!, 0)).toBe(longest);
  });

  it('usually has 45 columns and 23 lines, and is omitted if its lines would wrap', () => {
    expect(qrCodeLines(usual, 45)).toHaveLength(23);
    expect(qrCodeLines(usual, 44)).toBeUndefined();
  });
});
