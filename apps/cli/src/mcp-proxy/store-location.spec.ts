import { storeIn } from './proxy-options';

describe('the option --store of the MCP proxy', () => {
  it.each([
    ['~/results', { folder: '/user/results' }],
    ['postgres://bank:${SECRET}@db/bank', { url: 'postgres://bank:hunter2@db/bank' }],
    ['postgresql://bank@/bank?host=/run/db', { url: 'postgresql://bank@/bank?host=/run/db' }],
  ])('accepts %s', (text, place) => {
    expect(storeIn(text, { HOME: '/user', SECRET: 'hunter2' })).toEqual(place);
  });

  it.each([
    '',
    'mysql://bank:hunter2@db/bank',
    'postgres:/bank:hunter2@db/bank',
    'host=db password=hunter2',
    'postgres://bank:12/hunter2@db/bank',
    'postgres://bank:hunter2@db:port/bank',
  ])('rejects %j without showing the password', (text) => {
    expect(() => storeIn(text, {})).toThrow('URL');
    expect(() => storeIn(text, {})).not.toThrow('hunter2');
  });
});
