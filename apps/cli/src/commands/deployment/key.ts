import { existsSync } from 'node:fs';
import { blsKeyOf, clientIdOf } from '@concordat/crypto';
import { SIGNATURE_SCHEMES, toBase64Url, type SignatureScheme } from '@concordat/protocol';
import { Files, nkeyIn } from '@concordat/provisioning';
import { isClientId } from '@concordat/shared-state/display-names';
import { EXIT, makeKey, renderFields, usageError, type ExitCode } from '@concordat/tooling';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { ignoreKeyFile } from '../../output/ignored-key';
import { type Session } from '../../session';

interface KeyOptions {
  readonly scheme: SignatureScheme;
  readonly bls?: boolean;
  readonly nkey?: boolean;
  readonly replaces?: string;
}

function checkedClientId(text: string): string {
  if (isClientId(text)) return text;
  throw new InvalidArgumentError('It must be a client id, which `concordat state id` prints for the old key.');
}

/**
 * Registers `concordat setup key FILE`, which generates a private key for a member, an operator or a client. It never
 * overwrites a file.
 */
export function registerKey(program: Command, session: Session): void {
  program
    .command('key')
    .description(
      'Generate a private key for a client, member or operator, and print its public key and client id. The file is readable only by its owner, and is never overwritten.',
    )
    .argument('<file>', 'file to write the private key to')
    .addOption(
      new Option('--scheme <scheme>', 'signature scheme').choices(Object.keys(SIGNATURE_SCHEMES)).default('ed25519'),
    )
    .option('--bls', 'also print the BLS parts of the public key, which members need in a swarm that uses BLS')
    .option('--nkey', 'generate an nkey instead, for authenticating to a NATS broker')
    .addOption(
      new Option(
        '--replaces <client-id>',
        'id of the client whose key this one is to replace, for `concordat client request`',
      )
        .argParser(checkedClientId)
        .conflicts(['bls', 'nkey']),
    )
    .action(
      session.action((file: string, { scheme, bls, nkey, replaces }: KeyOptions) => {
        if (nkey === true) return makeNkey(file, session);
        const key = makeKey(file, scheme, replaces);
        ignoreKeyFile(file, session.output);
        const more = bls === true ? blsKeyOf(key.privateKey) : undefined;
        const parts = more === undefined ? [] : [more.publicKey, more.possession];
        const publicKey = [key.publicKey, ...parts].map(toBase64Url).join(':');
        const id = clientIdOf(key);
        session.output.result({ file, scheme, public_key: publicKey, client_id: id }, () =>
          renderFields([
            ['key', file],
            ['client id', id],
            ['public key', publicKey],
          ]),
        );
        return EXIT.done;
      }),
    );
}

function makeNkey(file: string, session: Session): ExitCode {
  if (existsSync(file))
    throw usageError(`${file} already exists, and keys are never overwritten. Choose another file.`);
  const publicKey = nkeyIn(new Files(), file);
  ignoreKeyFile(file, session.output);
  session.output.result({ file, public_key: publicKey }, () =>
    renderFields([
      ['nkey', file],
      ['public key', publicKey],
    ]),
  );
  return EXIT.done;
}
