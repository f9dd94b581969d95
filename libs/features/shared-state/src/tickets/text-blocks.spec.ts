import { markedText, splitTextBlocks, TEXT_BLOCKS_MAX } from './text-blocks';

describe('the display of multi-line text in ticket arguments', () => {
  it('shows a string separately from the JSON only if it is a value that contains real line breaks', () => {
    expect(splitTextBlocks(JSON.stringify({ 'a\nb': ['C:\\new\\', 'say "hi":\nbye'], c: '‹text 1›' }))).toEqual({
      json: String.raw`{"a\nb":["C:\\new\\",‹text 1›],"c":"‹text 1›"}`,
      blocks: [{ title: '‹text 1›, 2 lines', text: 'say "hi":\nbye' }],
    });
  });

  it('shows control and text direction characters as visible markers', () => {
    const { blocks } = splitTextBlocks(JSON.stringify('\ta\r\n\u001b\u202e\u2028\u00a0\u{e0041}\\ \nb c'));
    expect(blocks[0]?.text).toBe('‹tab›a‹CR›\n‹U+001B›‹U+202E›‹U+2028›‹U+00A0›‹U+E0041›\\‹space›\nb c');
  });

  it('escapes the literal text "‹tab›", so that it cannot be mistaken for the marker that stands for a tab', () => {
    expect(markedText('‹tab›')).toBe('‹U+2039›tab›');
  });

  it('shows at most 100 multi-line values as separate blocks, and leaves the rest inside the JSON', () => {
    const { json, blocks } = splitTextBlocks(JSON.stringify(Array(TEXT_BLOCKS_MAX + 1).fill('a\nb')));
    expect(blocks).toHaveLength(100);
    expect(json).toContain(String.raw`‹text 100›,"a\nb"]`);
  });

  it('reports the correct line count for a maximum-size value that consists only of line breaks', () => {
    expect(splitTextBlocks(JSON.stringify('\n'.repeat(524_287))).blocks[0]?.title).toBe('‹text 1›, 524288 lines');
  });
});
