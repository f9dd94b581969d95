import { csvRow } from './csv';

it.each([
  ...['=1+1', '+1', '-1+2', '@SUM(A1)', '＝1', ' =1', "'quoted"],
  ...['007', '1e5', '2027-01-01', '(5)', '$5', 'TRUE', 'SEPT2', 'mar-17'],
])('CSV marks %s as text', (text) => {
  expect(csvRow([text])).toBe(`"'${text}"\r\n`);
});

it.each([
  ['invoice-17', '"invoice-17"'],
  ['{"to":"Müller, Söhne"}', '"{""to"":""Müller, Söhne""}"'],
  ['a;=1+1;"@b', `"a;'=1+1;'""@b"`],
  ['a\r\n=1\t=2\u001b[2J', '"a\\r\\n=1\\t=2\\u001b[2J"'],
  [129900, '129900'],
  [1_798_761_600_000_017, `"'1798761600000017"`],
  [new Date(0), '1970-01-01T00:00:00.000Z'],
  [null, ''],
])('CSV writes %j as one cell', (value, cell) => {
  expect(csvRow([value, 1])).toBe(`${cell},1\r\n`);
});

it('CSV shortens text that exceeds the size of a cell', () => {
  expect(csvRow([`${'x'.repeat(32_767)}=1`])).toMatch(/^"x{31999}…"\r\n$/);
});
