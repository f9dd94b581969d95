import type { SwarmKeyProof } from '@concordat/client/verify';
import { toBase64Url } from '@concordat/protocol';
import { CliError, EXIT, fetchChain, readGenesisFile, renderFields } from '@concordat/tooling';
import { type Command } from 'commander';
import { genesisOption } from '../../discovery/parts';
import { apiOf } from '../../member-api';
import { writeJsonOutput } from '../../output/output-file';
import { serverOption, type ServerOptions, type Session } from '../../session';
import { checkSwarmKeyOf } from '../../verification/swarm-key-check';

interface SwarmKeyOptions extends ServerOptions {
  readonly genesis: string;
  readonly out?: string;
  readonly checkpoint?: string;
}

/**
 * Registers `concordat audit swarm-key`, which verifies the swarm key from the genesis. Exits with 1 if the key is
 * missing or invalid.
 */
export function registerSwarmKey(program: Command, session: Session): void {
  program
    .command('swarm-key')
    .description(
      'Show the public half of the swarm key, a threshold key of which each member holds one share. Verifies that a quorum has signed the key.',
    )
    .addOption(genesisOption())
    .option('--out <file>', 'write the public key and its proof to this file, for `concordat verify --swarm-key`')
    .option('--checkpoint <file>', 'write the newest stable checkpoint, signed with the swarm key, to this file')
    .addOption(serverOption())
    .action(
      session.action(async (options: SwarmKeyOptions) => {
        const { output } = session;
        const genesis = readGenesisFile(options.genesis);
        const api = apiOf(options, session);
        const key = await api.call('get_swarm_key');
        const proof = checkSwarmKeyOf(key, genesis, { chain: await fetchChain(api, genesis) });
        if (!proof.holds)
          throw new CliError(EXIT.no, 'SWARM_KEY_REFUSED', `the swarm key is invalid: ${proof.reason}.`);
        if (options.out !== undefined) writeJsonOutput(options.out, key, { output, isPublic: true });
        if (options.checkpoint !== undefined)
          writeJsonOutput(options.checkpoint, await api.call('get_checkpoint'), { output, isPublic: true });
        output.result(key, () => describeKey(proof));
        return EXIT.done;
      }),
    );
}

const describeKey = (proof: SwarmKeyProof): string =>
  renderFields([
    ['public key', toBase64Url(proof.public_key)],
    ['epoch', proof.epoch],
    ['signed by', proof.claimed_by],
  ]);
