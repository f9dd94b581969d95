import { JsonText } from '@concordat/protocol';
import { renderTable } from './render-table';

describe('a text table', () => {
  it('aligns wide characters, missing values and values with several lines', () => {
    const rows = [
      ['日本', null],
      [7, new JsonText('[1,\n2]')],
    ];
    expect(renderTable(['key', 'value'], rows).split('\n')).toEqual([
      '┌──────┬───────┐',
      '│ key  │ value │',
      '├──────┼───────┤',
      '│ 日本 │ -     │',
      '│ 7    │ [1,   │',
      '│      │ 2]    │',
      '└──────┴───────┘',
    ]);
  });

  it('has only its heading if there are no rows', () => expect(renderTable(['a'], [])).toBe('┌───┐\n│ a │\n└───┘'));

  it('can have more rows than a function can have arguments', () => {
    const rows = Array.from({ length: 150_000 }, (_, index) => [index]);
    expect(renderTable(['n'], rows).split('\n').at(-2)).toBe('│ 149999 │');
  });
});
