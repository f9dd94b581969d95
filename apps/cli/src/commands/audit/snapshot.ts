import { existsSync } from 'node:fs';
import { isSnapshotFile, peekSnapshot } from '@concordat/recovery';
import { readGenesisFile, usageError, type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { pinOf, pinOption, type PinOptions } from '../../arguments/epoch-pin';
import { maxEpochAgeOption } from '../../arguments/options';
import { genesisOption } from '../../discovery/parts';
import { serverOption, type ServerOptions, type Session } from '../../session';
import { fetchSnapshot, membersOf, type SnapshotRequest } from '../../snapshot/fetch-snapshot';
import { checkSnapshot, printSnapshot, trustIn } from '../../snapshot/snapshot-check';
import { isOutputStream } from '../../output/output-target';
import { allowPartialOption, type PartialOptions, requireWhole } from '../../output/partial-result';

interface SnapshotOptions extends ServerOptions, PinOptions, PartialOptions {
  readonly genesis: string;
  readonly maxEpochAge: number;
}

const trustOptions = (command: Command): Command =>
  command.addOption(genesisOption()).addOption(maxEpochAgeOption()).addOption(pinOption());

/** Registers `concordat operator snapshot save` and `verify`. */
export function registerSnapshot(program: Command, session: Session): void {
  const snapshot = program
    .command('snapshot')
    .description('Save and verify snapshots of the whole shared state. A successor swarm can start from a snapshot.');
  trustOptions(snapshot.command('save'))
    .description(
      "Save the state at the last checkpoint with a quorum's certificate, and the certified decisions after it. One member is enough; without --server, the known member with the most decisions is used.",
    )
    .argument('<file>', 'file to write; an existing snapshot is replaced once the new one is verified')
    .addOption(serverOption())
    .addOption(allowPartialOption('accept a snapshot of a member that could not replay all of its decisions'))
    .action(session.action((file: string, options: SnapshotOptions) => save(file, options, session)));
  trustOptions(snapshot.command('verify'))
    .description('Verify a snapshot offline, and show what it contains.')
    .argument('<file>', 'file written by `concordat operator snapshot save`')
    .action(
      session.action((file: string, options: SnapshotOptions) =>
        printSnapshot(checkSnapshot(file, requestOf(options, session).trust), session),
      ),
    );
}

function requestOf(options: SnapshotOptions, session: Session): SnapshotRequest {
  const genesis = readGenesisFile(options.genesis);
  return { genesis, trust: trustIn(genesis, { maxEpochAge: options.maxEpochAge, pin: pinOf(options, session) }) };
}

async function save(file: string, options: SnapshotOptions, session: Session): Promise<ExitCode> {
  const exists = !isOutputStream(file) && existsSync(file);
  if (exists && !isSnapshotFile(file)) throw usageError(`${file} exists and is not a snapshot: choose another file.`);
  const saved = exists ? peekSnapshot(file) : undefined;
  const request = { ...requestOf(options, session), file, savedSequence: saved?.sequence ?? 0 };
  if (saved !== undefined && saved.swarmId !== request.trust.swarmId)
    throw usageError(`${file} is a snapshot of another swarm (${saved.swarmId}): choose another file.`);
  const { snapshot, omissions } = await fetchSnapshot(membersOf(options, session), request, session);
  printSnapshot(snapshot, session);
  return requireWhole(omissions, options, session.output);
}
