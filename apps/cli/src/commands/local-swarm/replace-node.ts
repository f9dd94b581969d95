import { ControlClient } from '@concordat/local-swarm';
import { EXIT } from '@concordat/tooling';
import { type Command } from 'commander';
import { folderOption } from '../../discovery/parts';
import { NODE_ID_OPTION } from '../../arguments/member-options';
import { type Session } from '../../session';

/** Registers `concordat member replace-node`, which gives a member of a local swarm a new key and an empty data directory. */
export function registerReplaceNode(program: Command, session: Session): void {
  program
    .command('replace-node')
    .description(
      'Replace a member of a running local swarm that lost its key or data, or is proven Byzantine. The member gets a new key and an empty data directory, catches up, and votes again.',
    )
    .requiredOption(...NODE_ID_OPTION)
    .addOption(folderOption())
    .action(
      session.action(async ({ nodeId, data }: { readonly nodeId: string; readonly data: string }) => {
        const control = await ControlClient.connect(data);
        const progress = session.output.progress(`waiting for the other members to accept a new key for ${nodeId}`);
        try {
          const replaced = await control.replace(nodeId);
          session.output.result(
            replaced,
            () =>
              `${nodeId} votes again, with a new key, from epoch ${replaced.epoch} on, and keeps its clients. Its old files are in ${replaced.old_files}.`,
          );
          return EXIT.done;
        } finally {
          progress.stop();
          control.close();
        }
      }),
    );
}
