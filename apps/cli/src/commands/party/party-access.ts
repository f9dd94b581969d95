import {
  changeParty,
  distrustParty,
  PartyFolder,
  readPublicFile,
  renewParty,
  trustParties,
} from '@concordat/provisioning';
import { type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { integer } from '../../arguments/options';
import { type Session } from '../../session';
import { dirOption, type DirOptions } from './dir-option';
import { printParty, showParty } from './party-summary';

interface RenewOptions extends DirOptions {
  readonly host?: string;
  readonly routePort?: number;
}

/** Registers the `concordat party` commands that change only the party's own files, and need no approvals. */
export function registerAccess(party: Command, session: Session): void {
  const { output } = session;
  const command = (name: string, description: string): Command =>
    party.command(name).description(description).addOption(dirOption());
  const edit = <Argument>(change: (folder: PartyFolder, argument: Argument) => void) =>
    session.action(async (argument: Argument, { dir }: DirOptions) => {
      const changed = await changeParty(dir, (folder) => {
        change(folder, argument);
        return folder;
      });
      return printParty(
        changed,
        output,
        ...(changed.files.written.length === 0 ? ['Nothing changed.'] : []),
        "Your context is up to date. Update a client's with `concordat client refresh`.",
      );
    });

  command('show', "Show the swarm's fingerprint, the parties that this party trusts, and its clients.").action(
    session.action(({ dir }: DirOptions) => showParty(PartyFolder.open(dir), output)),
  );
  command(
    'trust',
    "Connect this party's NATS server to other parties' servers. Those parties can then read all messages, but get no vote.",
  )
    .argument('<file...>', 'public files of the parties')
    .action(edit((folder, files: string[]) => trustParties(folder, files.map(readPublicFile))));
  command('distrust', "Disconnect another party's NATS server, and reject its certificates from now on.")
    .argument('<name>', 'name of the party')
    .action(edit(distrustParty));
  command('renew', "Renew the TLS certificates that expire within 90 days, and rewrite this party's configuration.")
    .option('--host <name>', 'new host name or address of this party')
    .option('--route-port <port>', "new port for the other parties' NATS servers", integer(1, 65_535))
    .action(session.action((options: RenewOptions) => renew(options, session)));
}

async function renew(options: RenewOptions, { output }: Session): Promise<ExitCode> {
  const { folder, isChanged } = await changeParty(options.dir, async (locked) => ({
    folder: locked,
    isChanged: await renewParty(locked, options),
  }));
  const { written } = folder.files;
  return printParty(
    folder,
    output,
    written.length === 0 ? 'All files are up to date.' : `Written: ${written.join(', ')}`,
    ...(isChanged ? [`Send the new ${folder.publicFile} to the other parties, for \`concordat party trust\`.`] : []),
  );
}
