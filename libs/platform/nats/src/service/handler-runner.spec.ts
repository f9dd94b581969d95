import { InvariantError } from '@concordat/protocol';
import { HandlerRunner } from './handler-runner';

const BYTES = Uint8Array.of(1);
const failing = (error: unknown) => (): void => {
  throw error;
};

describe('error handling for NATS message handlers (HandlerRunner)', () => {
  const outside: (() => void)[] = [];
  beforeEach(() => {
    outside.length = 0;
    jest.spyOn(process, 'nextTick').mockImplementation((callback) => {
      outside.push(callback as () => void);
    });
  });
  afterEach(() => jest.restoreAllMocks());

  it('wraps a thrown non-Error value in an Error', () => {
    const errors: Error[] = [];
    new HandlerRunner({ onError: (error) => errors.push(error) }).run(failing('text'), BYTES, 't');
    expect(errors).toEqual([new Error('text')]);
  });

  it('stops delivering messages and rethrows asynchronously if a handler throws an InvariantError and no fatal-error callback is set', () => {
    const guard = new HandlerRunner({});
    const bug = new InvariantError('two digests');
    const delivered: string[] = [];
    guard.run(failing(bug), BYTES, 't');
    guard.run((_bytes, subject) => delivered.push(subject), BYTES, 'after');
    expect(delivered).toEqual([]);
    expect(outside).toHaveLength(1);
    expect(outside[0]).toThrow(bug);
  });

  it.each([
    { name: 'onError', thrown: new Error('handler') },
    { name: 'onFatal', thrown: new InvariantError('handler') },
  ])('rethrows an exception from the $name callback on the next tick', ({ thrown }) => {
    const own = new Error('listener');
    const guard = new HandlerRunner({ onError: failing(own), onFatal: failing(own) });
    expect(() => guard.run(failing(thrown), BYTES, 't')).not.toThrow();
    expect(outside).toHaveLength(1);
    expect(outside[0]).toThrow(own);
  });
});
