import { until } from '@concordat/until';

describe('the polling test helper `until`', () => {
  afterEach(() => jest.useRealTimers());

  it('polls again if the condition returns undefined, returns false or throws', async () => {
    const probe = jest
      .fn<unknown, []>()
      .mockReturnValueOnce(undefined)
      .mockReturnValueOnce(false)
      .mockImplementationOnce(() => Promise.reject(new Error('not yet')))
      .mockReturnValue('found');
    expect(await until('a value', probe)).toBe('found');
    expect(probe).toHaveBeenCalledTimes(4);
  });

  it.each([0, '', null])(
    'stops polling and returns the result if it is a falsy value other than false or undefined (%j)',
    async (value) => {
      expect(await until('a value', () => value)).toBe(value);
    },
  );

  it('rejects at the deadline with the name of the condition and the last exception', async () => {
    const cause = new Error('refused');
    await expect(until('a connection', () => Promise.reject(cause), 5)).rejects.toMatchObject({
      message: 'timed out after 5 ms waiting for: a connection',
      cause,
    });
  });

  it("still times out when Jest's fake timers are active", async () => {
    jest.useFakeTimers();
    await expect(until('a value', () => false, 5)).rejects.toThrow('timed out');
  });
});
