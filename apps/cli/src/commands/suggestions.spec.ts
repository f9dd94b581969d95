import { run } from '../testing/captured';

describe('the suggestion after a typing error', () => {
  it.each([
    ['member jion', 'join'],
    ['propos', 'proposal'],
    ['state get a --timeout-m', '--timeout'],
    ['state get a --sever', '--server'],
  ])('for `%s` is the visible name %s', async (line, name) => {
    expect((await run(line.split(' '))).err).toContain(`(Did you mean ${name}?)`);
  });
});
