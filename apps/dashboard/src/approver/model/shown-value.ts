import { markedText, markOf } from '@concordat/shared-state/text-blocks';
import { RUNS_MAX, runsOf } from '../../model/letter-runs';
import { withLineEnds } from '../../model/shown-action';

/** Arguments with more values are shown as one text, because a phone needs too long to lay out a row for each. */
export const VALUES_MAX = 2_000;
/** A longer text follows the other arguments, so that it cannot push them out of sight. */
const SHORT_TEXT = { lines: 4, characters: 240 };

/** Untrusted text whose invisible characters are marked. */
export interface ShownText {
  readonly text: string;
  /** This text's share of the right-to-left words that the page lays out. */
  readonly runsMax: number;
}

/** A value under its field name, or under its position in a list. */
export interface Row {
  readonly name: ShownText | number;
  readonly value: ShownValue;
}

export type ShownValue =
  | { readonly type: 'text' | 'number'; readonly shown: ShownText }
  /** The page's own words for a value, which it draws unlike the requester's text. */
  | { readonly type: 'word'; readonly word: string }
  | { readonly type: 'list' | 'group'; readonly rows: readonly Row[] };

/** All arguments of a ticket. */
export interface ShownArguments {
  readonly value: ShownValue;
  readonly longTexts: readonly { readonly title: string; readonly shown: ShownText }[];
  readonly hasRightToLeft: boolean;
  readonly hasMarks: boolean;
}

/** Marks invisible characters, line ends and a leading space. Different texts give different results. */
export const shownText = (text: string): ShownText => ({
  text: withLineEnds(markedText(text)).replace(/^ /, markOf),
  runsMax: RUNS_MAX,
});

export const rightToLeftRuns = (text: string): number => runsOf(text).filter((run) => run.isRightToLeft).length;

const word = (text: string): ShownValue => ({ type: 'word', word: text });

function countValues(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 1;
  return Object.values(value).reduce((sum: number, each) => sum + countValues(each), 1);
}

class Layout {
  readonly longTexts: ShownArguments['longTexts'][number][] = [];
  runsLeft = RUNS_MAX;
  hasMarks = false;

  value(value: unknown): ShownValue {
    if (typeof value === 'string') return this.string(value);
    if (typeof value === 'number') return { type: 'number', shown: shownText(String(value)) };
    if (typeof value === 'boolean') return word(value ? 'Yes' : 'No');
    if (typeof value !== 'object' || value === null) return word('No value');
    if (Array.isArray(value)) {
      const items = value.map((item, index): Row => ({ name: index + 1, value: this.value(item) }));
      return items.length === 0 ? word('Empty list') : { type: 'list', rows: items };
    }
    // JavaScript puts numeric field names first. Sorting restores the order of the signed text.
    const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
    const rows = fields.map(([name, each]): Row => ({ name: this.text(name), value: this.value(each) }));
    return rows.length === 0 ? word('Empty group') : { type: 'group', rows };
  }

  unformatted(json: string): ShownValue {
    this.longTexts.push({ title: 'All values', shown: this.text(json) });
    return word('There are too many values to list. They follow in their original form.');
  }

  private string(text: string): ShownValue {
    if (text === '') return word('Empty text');
    const lines = text.split('\n').length;
    const shown = this.text(text);
    if (lines <= SHORT_TEXT.lines && text.length <= SHORT_TEXT.characters) return { type: 'text', shown };
    const title = `Long text ${this.longTexts.length + 1}`;
    this.longTexts.push({ title: lines === 1 ? title : `${title}, ${lines} lines`, shown });
    return word(`${title}, shown below`);
  }

  private text(source: string): ShownText {
    const { text } = shownText(source);
    const runsMax = Math.min(this.runsLeft, rightToLeftRuns(text));
    this.runsLeft -= runsMax;
    this.hasMarks ||= text !== source;
    return { text, runsMax };
  }
}

/** Lays out canonical JSON for a person. It omits nothing. */
export function layOutArguments(json: string): ShownArguments {
  const parsed: unknown = JSON.parse(json);
  const layout = new Layout();
  const value = countValues(parsed) > VALUES_MAX ? layout.unformatted(json) : layout.value(parsed);
  return { value, longTexts: layout.longTexts, hasRightToLeft: layout.runsLeft < RUNS_MAX, hasMarks: layout.hasMarks };
}
