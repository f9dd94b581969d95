import { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import { stdSerializers } from 'pino';
import { createLogger, type LoggerOptions } from './logger';
import { prettyLine } from './pretty';

const SECRET = 'hunter2';

function logger(options: Partial<LoggerOptions> = {}) {
  const lines: string[] = [];
  const log = createLogger({ name: 'test', destination: { write: (line) => void lines.push(line) }, ...options });
  return { log, lines };
}

class Wallet {
  readonly seed = SECRET;
  readonly owner = 'ann';
}

const cycle: Record<string, unknown> = { password: SECRET };
cycle['self'] = cycle;

describe('createLogger', () => {
  it.each([
    ...[
      'key',
      'secret',
      'seed',
      'password',
      'token',
      'privateKey',
      'authorization',
      'Authorization',
      'clientSecret',
    ].map((field) => ({ name: `a field ${field}`, fields: { [field]: SECRET } })),
    { name: 'a binary field named seed', fields: { seed: Buffer.from(SECRET) } },
    { name: 'a nested object', fields: { config: { password: SECRET } } },
    { name: 'an object five levels deep', fields: { a: { b: { c: { d: { token: SECRET } } } } } },
    {
      name: 'an object beyond the depth limit',
      fields: { a: { b: { c: { d: { e: { f: { g: { token: SECRET } } } } } } } },
    },
    { name: 'an array', fields: { members: [{ name: 'n1' }, { key: SECRET }] } },
    { name: 'a Map', fields: { headers: new Map([['authorization', SECRET]]) } },
    { name: 'a Set', fields: { members: new Set([{ key: SECRET }]) } },
    { name: "a class's field", fields: { wallet: new Wallet() } },
    { name: "an error's field", fields: { err: Object.assign(new Error('failed'), { token: SECRET }) } },
    { name: "an error's cause", fields: { err: new Error('failed', { cause: { password: SECRET } }) } },
    { name: 'a circular object', fields: { cycle } },
  ])('redacts a secret in $name', ({ fields }) => {
    const { log, lines } = logger();
    log.info(fields, 'happened');
    log.child(fields).info('happened');
    log.child({}).child(fields, { level: 'debug' }).debug('happened');
    const late = log.child({});
    late.setBindings(fields);
    late.info('happened');
    log.info('happened with %o and %j', fields, fields);
    expect(lines).toHaveLength(5);
    for (const line of lines) {
      expect(line).toContain('happened');
      expect(line).not.toContain(SECRET);
      expect(line).not.toContain(Buffer.from(SECRET).toJSON().data.join(','));
    }
  });

  it("logs an error's message and stack, but redacts its secret fields", () => {
    const { log, lines } = logger();
    log.error(Object.assign(new Error('disk is full'), { password: SECRET }));
    expect(lines[0]).not.toContain(SECRET);
    const { msg, err } = JSON.parse(lines[0] ?? '') as { msg: string; err: Record<string, unknown> };
    expect(msg).toBe('disk is full');
    expect(err).toMatchObject({ type: 'Error', message: 'disk is full', password: '[censored]' });
    expect(err['stack']).toContain('logger.spec.ts');
  });

  it("redacts an HTTP request's credentials", () => {
    const { log, lines } = logger();
    const request = Object.assign(new IncomingMessage(new Socket()), { url: '/status', method: 'GET' });
    Object.assign(request.headers, { authorization: SECRET, cookie: SECRET, accept: 'text/html' });
    log.info({ req: stdSerializers.req(request) }, 'asked');
    log.child({}, { serializers: { req: stdSerializers.req } }).info({ req: request }, 'asked');
    expect(lines).toHaveLength(2);
    for (const line of lines) {
      expect(line).not.toContain(SECRET);
      expect(JSON.parse(line)).toMatchObject({
        req: { method: 'GET', url: '/status', headers: { accept: 'text/html' } },
      });
    }
  });

  it('logs non-secret fields unchanged, and byte arrays as their length', () => {
    const { log, lines } = logger({ fields: { node: 'n1' } });
    log.warn({ publicKey: 'abc', digest: Uint8Array.of(1, 2), nested: { sequence: 7 } }, 'late by %d ms', 12);
    const entry = JSON.parse(lines[0] ?? '') as Record<string, unknown>;
    expect(entry).toMatchObject({
      level: 'warn',
      name: 'test',
      node: 'n1',
      publicKey: 'abc',
      digest: '2 bytes',
      nested: { sequence: 7 },
      msg: 'late by 12 ms',
    });
    expect(Number.isNaN(Date.parse(String(entry['time'])))).toBe(false);
  });

  it.each([
    { env: {}, level: 'info' },
    { env: { LOG_LEVEL: '' }, level: 'info' },
    { env: { LOG_LEVEL: 'debug' }, level: 'debug' },
    { env: { LOG_LEVEL: 'SILENT' }, level: 'silent' },
  ])(
    'takes the log level from LOG_LEVEL, and uses info if it is unset or empty (environment: $env)',
    ({ env, level }) => {
      expect(logger({ env }).log.level).toBe(level);
    },
  );

  it('throws for an unknown log level', () => {
    expect(() => logger({ env: { LOG_LEVEL: 'loud' } })).toThrow(
      "LOG_LEVEL must be one of trace, debug, info, warn, error, fatal, silent, not 'loud'",
    );
  });

  it('writes human-readable lines in pretty mode, with secrets redacted', () => {
    const { log, lines } = logger({ pretty: true });
    log.info({ view: 3, token: SECRET }, 'entered');
    expect(lines[0]).toMatch(/^\d\d:\d\d:\d\d\.\d{3} INFO {2}test entered view=3 token="\[censored\]"\n$/);
  });

  it('can pretty-print a log record that lacks the time, level, name and message fields', () => {
    expect(prettyLine('{"a":1}')).toBe('      a=1\n');
  });
});
