import { isDeepStrictEqual } from 'node:util';
import type { EpochChainJson } from '@concordat/client/internal';
import { type Epochs } from '@concordat/protocol';
import { epochsIn, EXIT, fetchChain, readGenesisFile, renderTable } from '@concordat/tooling';
import { type Command } from 'commander';
import { genesisOption } from '../../discovery/parts';
import { maxEpochAgeOption } from '../../arguments/options';
import { apiOf } from '../../member-api';
import { type Output } from '../../output/output';
import { writeJsonOutput } from '../../output/output-file';
import { supersedesJson } from '../../output/supersedes-json';
import { serverOption, type ServerOptions, type Session } from '../../session';

interface EpochsOptions extends ServerOptions {
  readonly genesis: string;
  readonly maxEpochAge: number;
  readonly out?: string;
}

/**
 * Registers `concordat audit epochs`, which verifies the epoch chain from the genesis. Exits with 1 if the chain is
 * invalid.
 */
export function registerEpochs(program: Command, session: Session): void {
  program
    .command('epochs')
    .description(
      'Show the member table of every epoch. Each table is verified against the previous one, starting from the genesis.',
    )
    .addOption(genesisOption())
    .option('--out <file>', 'save the chain to this file, for `concordat verify --epochs`')
    .addOption(maxEpochAgeOption())
    .addOption(serverOption())
    .action(
      session.action(async (options: EpochsOptions) => {
        const genesis = readGenesisFile(options.genesis);
        const chain = await fetchChain(apiOf(options, session), genesis, options.maxEpochAge);
        const epochs = epochsIn(chain, genesis);
        if (options.out !== undefined) saveChain(options.out, chain, session.output);
        session.output.result(chain, () => describeEpochs(epochs));
        return EXIT.done;
      }),
    );
}

/** Members may have collected different signatures for the same table, so only the tables are compared. */
function saveChain(path: string, chain: EpochChainJson, output: Output): void {
  const supersedes = supersedesJson(chain, ({ changes }) =>
    changes.every(({ table }, at) => isDeepStrictEqual(table, chain.changes[at]?.table)),
  );
  writeJsonOutput(path, chain, { output, supersedes, isPublic: true });
}

const describeEpochs = ({ all }: Epochs): string =>
  renderTable(
    ['epoch', 'from', 'n', 'f', 'quorum', 'members', 'table hash'],
    all.map(({ epoch, table, n, f, quorumWeight, hash }) => [
      epoch,
      table.baseSequence + 1,
      n,
      f,
      quorumWeight,
      table.members.map(({ nodeId, isolated }) => (isolated ? `${nodeId} (isolated)` : nodeId)).join(', '),
      hash,
    ]),
  );
