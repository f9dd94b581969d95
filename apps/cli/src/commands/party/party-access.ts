import {
  distrustParty,
  grantAccess,
  PartyFolder,
  readPublicFile,
  renewParty,
  revokeAccess,
  trustParties,
} from '@concordat/provisioning';
import { type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { integer } from '../../arguments/options';
import { type Session } from '../../session';
import { dirOption, type DirOptions } from './dir-option';
import { printParty } from './party-summary';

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
    session.action((argument: Argument, { dir }: DirOptions) => {
      const folder = PartyFolder.open(dir);
      change(folder, argument);
      return printParty(folder, output);
    });

  command('show', "Show the swarm's fingerprint, the parties that this party trusts, and its clients.").action(
    session.action(({ dir }: DirOptions) => printParty(PartyFolder.open(dir), output)),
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
  command(
    'grant',
    "Create a token, an nkey and a context with which a client uses this party's member and NATS server.",
  )
    .argument('<name>', 'name of the client')
    .requiredOption('--out <dir>', "new directory for the client's files")
    .action(
      session.action((name: string, { dir, out }: DirOptions & { readonly out: string }) => {
        const folder = PartyFolder.open(dir);
        const context = grantAccess(folder, name, out);
        return printParty(folder, output, `Give the directory ${out} to the client. Its context is ${context}.`);
      }),
    );
  command('revoke', "Reject a client's token and nkey from now on.")
    .argument('<name>', 'name of the client')
    .action(edit(revokeAccess));
  command('renew', "Renew the TLS certificates that expire within 90 days, and rewrite this party's configuration.")
    .option('--host <name>', 'new host name or address of this party')
    .option('--route-port <port>', "new port for the other parties' NATS servers", integer(1, 65_535))
    .action(session.action((options: RenewOptions) => renew(options, session)));
}

async function renew(options: RenewOptions, { output }: Session): Promise<ExitCode> {
  const folder = PartyFolder.open(options.dir);
  const isChanged = await renewParty(folder, options);
  const { written } = folder.files;
  return printParty(
    folder,
    output,
    written.length === 0 ? 'All files are up to date.' : `Written: ${written.join(', ')}`,
    ...(isChanged ? [`Send the new ${folder.publicFile} to the other parties, for \`concordat party trust\`.`] : []),
  );
}
