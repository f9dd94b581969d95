import { proxyFor } from './webhook-proxy';

const HOOK = new URL('https://hooks.chat.test/secret');

it.each([
  [{ HTTPS_PROXY: 'https://a.test' }, 'https://a.test/'],
  [{ HTTPS_PROXY: 'http://a.test', https_proxy: 'http://b.test' }, 'http://b.test/'],
  [{ HTTPS_PROXY: ' a.test:3128\r', https_proxy: '' }, 'http://a.test:3128/'],
  [{ HTTP_PROXY: 'http://a.test' }, undefined],
  [{ HTTPS_PROXY: 'not an address', no_proxy: '*' }, undefined],
])('selects the proxy from %j', (env, proxy) => {
  expect(proxyFor(HOOK, env)?.url.href).toBe(proxy);
});

it.each([
  ['hooks.chat.test', 'other.test, CHAT.test', true],
  ['hooks.chat.test', '.chat.test', true],
  ['hooks.chat.test', '*.chat.test:443', true],
  ['hooks.chat.test', 'hat.test,chat.test:80,,', false],
  ['192.0.2.7', '192.0.2.0/24', true],
  ['192.0.2.7', '2.7,192.0.2.8,192.0.2.0/99,192.0.2.0/', false],
  ['[2001:db8::1]', '2001:db8::1', true],
  ['[2001:db8::1]:8443', '[2001:db8::1]:8443', true],
  ['localhost', '', true],
  ['127.0.0.2', '', true],
  ['[::1]', '', true],
])('decides whether %s with NO_PROXY "%s" is reached directly', (host, exceptions, isDirect) => {
  const proxy = proxyFor(new URL(`https://${host}`), { HTTPS_PROXY: 'a.test', NO_PROXY: exceptions });
  expect(proxy === undefined).toBe(isDirect);
});

it.each(['socks5://me:secret@a.test', 'http://me:secret#@a.test', 'me:1/secret@a.test', 'http://me:1#secret@a.test'])(
  'rejects the proxy %s without quoting it',
  (value) => {
    expect(() => proxyFor(HOOK, { https_proxy: value })).toThrow(/^https_proxy must be(?!.*secret)/);
  },
);
