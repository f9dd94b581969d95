import { Target } from '../discovery/target';
import { ticketLinks } from './links';

const linksWith = (env: Readonly<Record<string, string>>, options = {}) =>
  ticketLinks(options, { setting: (name) => env[name], target: new Target() });

describe('the web link to a ticket', () => {
  it.each([
    [{}, {}, 'http://127.0.0.1:8002/#ticket=7'],
    [{ CONCORDAT_URL: 'http://a.test:1' }, {}, 'http://a.test:1/#ticket=7'],
    [{ CONCORDAT_URL: 'http://a.test:1' }, { server: 'http://b.test' }, 'http://b.test/#ticket=7'],
    [
      { CONCORDAT_PAGE_URL: 'https://me:pw@c.test/x/?token=t' },
      { server: 'http://b.test' },
      'https://c.test/x/#ticket=7',
    ],
    [{}, { nats: 'nats://a.test' }, undefined],
  ])(
    "is built from the dashboard URL or else a member's HTTP address, if there is one (environment %j, options %j, link: %s)",
    (env, options, link) => {
      expect(linksWith(env, options)(7)).toBe(link);
    },
  );

  it.each(['c.test', 'ftp://c.test', 'https://c.test/'.padEnd(257, 'x')])(
    'cannot be built from an invalid dashboard URL in CONCORDAT_PAGE_URL (case %#)',
    (url) => {
      expect(() => linksWith({ CONCORDAT_PAGE_URL: url })).toThrow('CONCORDAT_PAGE_URL must be');
    },
  );
});
