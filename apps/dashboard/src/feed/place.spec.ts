import { hrefOf, withoutFragment } from './place';
import { numberIn, titleOf, viewOf } from './views';

const BASE = 'http://proxy.test/a/b/';
const placeAt = (href: string): URLSearchParams => new URL(href, BASE).searchParams;

describe('a place on the live page', () => {
  it.each(['a/b', '../..', 'a b+c', '#1', '100%', '%2F', 'a&view=x', '', '\n\u202e\u{1f600}'])(
    'keeps the parameter %j, and the path of a proxy',
    (key) => {
      const url = new URL(hrefOf({ view: 'state', key, prefix: undefined }), BASE);
      expect([url.pathname, url.hash]).toEqual(['/a/b/', '']);
      expect(Object.fromEntries(url.searchParams)).toEqual({ view: 'state', key });
    },
  );

  it('has no query string without parameters', () => {
    expect(new URL(hrefOf({ view: undefined }), `${BASE}?view=state`).href).toBe(BASE);
  });

  it.each([
    ['#ticket=7', '?view=tickets&ticket=7'],
    ['?view=state&key=a#ticket=7', '?view=tickets&ticket=7'],
    ['#carry=%7B%7D&ticket=7', '?view=tickets&ticket=7'],
    ['?view=state#carry=%7B%7D', '?view=state'],
    ['#ticket=seven', ''],
  ])('is the same for %j and %j', (link, place) => {
    expect(new URL(withoutFragment(new URL(link, BASE)), BASE).href).toBe(BASE + place);
  });

  it('is the overview for an unknown view', () => {
    expect(['', '?view=other', '?view=state'].map((href) => viewOf(placeAt(href)))).toEqual([
      'swarm',
      'swarm',
      'state',
    ]);
  });

  it('has a number only where the parameter is a whole number', () => {
    const place = placeAt('?a=7&b=-1&c=1e3&d=');
    expect(['a', 'b', 'c', 'd', 'e'].flatMap((name) => numberIn(place, name) ?? [])).toEqual([7]);
  });

  it.each([
    ['', undefined, 'Overview · Concordat'],
    ['?view=tickets&ticket=7', 'local', '7 · Tickets · local · Concordat'],
    ['?view=tickets&ticket=%E2%80%AE', 'local', '\\u{202e} · Tickets · local · Concordat'],
  ])('gives the tab of %j a title', (href, swarm, title) => expect(titleOf(placeAt(href), swarm)).toBe(title));
});
