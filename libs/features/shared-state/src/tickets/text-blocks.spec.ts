import { markedText, splitTextBlocks, TEXT_BLOCKS_MAX } from './text-blocks';

describe('multi-line text', () => {
  it('is taken out of the arguments, unlike field names and text that looks like an escape', () => {
    expect(splitTextBlocks(JSON.stringify({ 'a\nb': ['C:\\new\\', 'say "hi":\nbye'], c: '‹text 1›' }))).toEqual({
      json: String.raw`{"a\nb":["C:\\new\\",‹text 1›],"c":"‹text 1›"}`,
      blocks: [{ title: '‹text 1›, 2 lines', text: 'say "hi":\nbye' }],
    });
  });

  it('shows control and direction characters', () => {
    const { blocks } = splitTextBlocks(JSON.stringify('\ta\r\n\u001b\u202e\u2028\u00a0\u{e0041}\\ \nb c'));
    expect(blocks[0]?.text).toBe('‹tab›a‹CR›\n‹U+001B›‹U+202E›‹U+2028›‹U+00A0›‹U+E0041›\\‹space›\nb c');
  });

  it('cannot imitate a mark', () => {
    expect(markedText('‹tab›')).toBe('‹U+2039›tab›');
  });

  it('stays in the JSON beyond the limit', () => {
    const { json, blocks } = splitTextBlocks(JSON.stringify(Array(TEXT_BLOCKS_MAX + 1).fill('a\nb')));
    expect(blocks).toHaveLength(100);
    expect(json).toContain(String.raw`‹text 100›,"a\nb"]`);
  });

  it('may fill the largest arguments with line breaks', () => {
    expect(splitTextBlocks(JSON.stringify('\n'.repeat(524_287))).blocks[0]?.title).toBe('‹text 1›, 524288 lines');
  });
});
