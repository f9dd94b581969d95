import { directionOf, type RingSize } from './ring';

/** Font metrics, in SVG units. */
export interface TypeSize {
  /** The width of one letter in a member's name, and in the status line below the name. */
  readonly letterWidths: readonly [name: number, note: number];
  readonly lineHeight: number;
}

/** The text next to a member. */
export interface Caption {
  readonly name: string;
  /** The text below the name. Empty if there is none. */
  readonly note: string;
}

/** A caption with its position. */
export interface Label {
  readonly name: string;
  /** The lines of the note. */
  readonly notes: readonly string[];
  readonly anchor: 'start' | 'middle' | 'end';
  readonly x: number;
  /** The baseline of the first line. */
  readonly y: number;
}

/** The ring, and the bounds within which labels must stay. */
export interface LabelledRing extends RingSize {
  readonly width: number;
  readonly top: number;
  readonly bottom: number;
  /** The distance from the centre at which labels begin, outside the members' circles. */
  readonly labelRadius: number;
}

interface Box {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

/** The fraction of a line's height above its baseline. */
const ASCENT = 0.76;
const LETTERS_MIN = 6;

/**
 * Shortens a name to `lettersMax` letters by removing its middle. It keeps more of the end than of the start, because
 * member names usually differ at the end.
 */
export function shortName(name: string, lettersMax: number): string {
  if (name.length <= lettersMax) return name;
  const tail = Math.ceil((lettersMax - 1) * 0.6);
  return `${name.slice(0, lettersMax - 1 - tail)}…${name.slice(-tail)}`;
}

/**
 * Positions the members' captions around the ring, within the bounds and without overlaps. Captions at the left and
 * right are placed first. Captions nearer the top or bottom are then shifted to avoid them.
 *
 * If a caption does not fit, its note is dropped. If it still does not fit, its entry in the result is
 * undefined.
 */
export function labelsOf(
  captions: readonly (Caption | undefined)[],
  ring: LabelledRing,
  type: TypeSize,
): readonly (Label | undefined)[] {
  const taken: Box[] = [];
  const labels = new Map<number, Label>();
  const order = captions
    .map((caption, index) => ({ caption, index, direction: directionOf(index, captions.length) }))
    .sort((a, b) => Math.abs(a.direction.y) - Math.abs(b.direction.y));
  for (const { caption, index, direction } of order) {
    if (caption === undefined) continue;
    const placed =
      place(caption, direction, taken, ring, type) ?? place({ ...caption, note: '' }, direction, taken, ring, type);
    if (placed === undefined) continue;
    taken.push(placed.box);
    labels.set(index, placed.label);
  }
  return captions.map((_, index) => labels.get(index));
}

/** Breaks a text between its words into lines of at most `lettersMax` letters. A longer word gets its own line. */
function linesOf(text: string, lettersMax: number): string[] {
  const lines: string[] = [];
  for (const word of text.match(/\S+/g) ?? []) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= lettersMax) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}

function place(
  { name: whole, note }: Caption,
  { x: cos, y: sin }: { readonly x: number; readonly y: number },
  taken: readonly Box[],
  { centre, labelRadius, width, top: highest, bottom: lowest }: LabelledRing,
  { letterWidths: [nameLetter, noteLetter], lineHeight }: TypeSize,
): { readonly label: Label; readonly box: Box } | undefined {
  const anchor = Math.abs(cos) < 0.01 ? 'middle' : cos > 0 ? 'start' : 'end';
  const x = centre.x + labelRadius * cos;
  const room = anchor === 'middle' ? width / 2 : anchor === 'start' ? width - x : x;
  const name = shortName(whole, Math.max(LETTERS_MIN, Math.floor(room / nameLetter)));
  const notes = linesOf(note, room / noteLetter);
  const textWidth = Math.max(name.length * nameLetter, ...notes.map(({ length }) => length * noteLetter));
  if (textWidth > room) return undefined;
  const left = anchor === 'middle' ? x - textWidth / 2 : anchor === 'start' ? x : x - textWidth;
  const size = lineHeight * (1 + notes.length);
  // Anchor the text at the edge that faces the ring. Lines beyond the second extend away from the ring.
  const anchored = Math.min(size, 2 * lineHeight);
  let top = centre.y + labelRadius * sin + ((sin - 1) * anchored) / 2 - (sin < 0 ? size - anchored : 0);
  const right = left + textWidth;
  const away = sin < 0 ? -1 : 1;
  for (let inTheWay = true; inTheWay;) {
    const other = taken.find(
      (box) => left < box.right && box.left < right && top < box.bottom - 0.01 && box.top + 0.01 < top + size,
    );
    inTheWay = other !== undefined;
    if (other !== undefined) top = away < 0 ? other.top - size : other.bottom;
  }
  if (top < highest || top + size > lowest) return undefined;
  return {
    label: { name, notes, anchor, x, y: top + lineHeight * ASCENT },
    box: { left, right, top, bottom: top + size },
  };
}
