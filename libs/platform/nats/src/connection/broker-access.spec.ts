import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAccount, createUser } from 'nkeys.js';
import { Backoff } from './backoff';
import { brokerAccess, type BrokerFileError } from './broker-access';
import { connectionOptions } from '../bus/bus-options';

describe('the loader of NATS credentials and TLS options', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-access-'));
  const file = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const user = createUser();
  const seed = Buffer.from(user.getSeed()).toString();
  afterAll(() => rmSync(folder, { recursive: true }));

  it("derives the prefix of reply subjects from the user's public key (nkey), and enables TLS for a tls:// address", () => {
    const options = (url: string, nkeyFile?: string) =>
      connectionOptions(
        { url, name: 'test', ...brokerAccess({ nkeyFile }) },
        new Backoff({ delayMinMs: 1, delayMaxMs: 1 }),
      );
    const locked = options('nats://a:1,tls://b:2', file('good', `${seed}\n`));
    expect(locked).toMatchObject({ servers: ['a:1', 'b:2'], tls: {}, inboxPrefix: `_INBOX.${user.getPublicKey()}` });
    const open = options('nats://a:1');
    expect([open.tls, open.inboxPrefix, open.authenticator]).toEqual([undefined, undefined, undefined]);
  });

  it('accepts a .creds file in place of an nkey file', () => {
    const jwt = '-----BEGIN NATS USER JWT-----\na.b.c\n------END NATS USER JWT------\n';
    const creds = `${jwt}\n-----BEGIN USER NKEY SEED-----\n${seed}\n------END USER NKEY SEED------\n`;
    const { authenticator } = connectionOptions(
      { url: 'nats://a:1', name: 'test', ...brokerAccess({ nkeyFile: file('user.creds', creds) }) },
      new Backoff({ delayMinMs: 1, delayMaxMs: 1 }),
    );
    expect((authenticator as (nonce: string) => unknown)('nonce')).toMatchObject({
      jwt: 'a.b.c',
      nkey: user.getPublicKey(),
    });
    expect(() => brokerAccess({ nkeyFile: file('half.creds', jwt) })).toThrow('does not contain a user nkey seed');
  });

  it.each([
    ['an invalid nkey', { nkeyFile: file('none', 'SUsecret') }, 'nkeyFile'],
    ["an account's nkey", { nkeyFile: file('account', Buffer.from(createAccount().getSeed()).toString()) }, 'nkeyFile'],
    ['an absent file', { caFile: join(folder, 'absent') }, 'caFile'],
    ['not a PEM certificate', { caFile: file('ca', 'SUsecret') }, 'caFile'],
    ['a certificate without its key', { certFile: file('cert', 'x') }, 'keyFile'],
  ] as const)(
    'rejects an unusable file with an error that names the option but hides the file content: %s',
    (_, files, which) => {
      let thrown: unknown;
      try {
        brokerAccess(files);
      } catch (error) {
        thrown = error;
      }
      expect((thrown as BrokerFileError).file).toBe(which);
      expect((thrown as BrokerFileError).message).not.toContain('secret');
    },
  );
});
