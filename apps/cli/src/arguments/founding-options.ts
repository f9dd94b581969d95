import { SIGNATURE_SCHEMES } from '@concordat/protocol';
import { type Command, Option } from 'commander';
import { type Session } from '../session';
import { operatorFormOptions } from './operator-form-options';
import { integer, subjectToken } from './options';
import { snapshotOptions } from './snapshot-options';
import { swarmFormOptions } from './swarm-form-options';

/** Adds the options that `setup genesis` and `setup provision` share. */
export const foundingOptions = (command: Command, session: Session): Command =>
  operatorFormOptions(snapshotOptions(swarmFormOptions(command), session))
    .option('--swarm <id>', 'name of the swarm', subjectToken, 'local')
    .option(
      '--f <n>',
      'number of Byzantine members to tolerate (default: the maximum for this number of members)',
      integer(0, 341),
    )
    .addOption(
      new Option('--scheme <scheme>', 'signature scheme').choices(Object.keys(SIGNATURE_SCHEMES)).default('ed25519'),
    );
