import * as browser from '../browser-client';
import * as node from '../package-entry';

const RENAMED = [
  ['verifyLeave', 'verifyGrant'],
  ['deedDigest', 'actionDigest'],
  ['guarded', 'withTicket'],
  ['storedLeave', 'storedGrant'],
  ['parseTold', 'parseResponse'],
  ['toldValue', 'serializeValue'],
  ['toldVotes', 'serializeVotes'],
  ['CertificateFault', 'CertificateError'],
] as const;

describe('deprecated export names', () => {
  it.each(RENAMED)('%s is an alias of %s', (old, current) => {
    expect(node[old]).toBeInstanceOf(Function);
    expect(node[old]).toBe(node[current]);
  });

  it.each([RENAMED[0], RENAMED[1]])('%s is an alias of %s in browsers too', (old, current) => {
    expect(browser[old]).toBe(node[current]);
  });
});
