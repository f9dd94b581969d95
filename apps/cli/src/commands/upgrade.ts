import { type Command } from 'commander';
import { CliError, EXIT } from '../errors';
import { Asking, askingOptions, type AskingOptions } from '../membership/asking';
import { type Session } from '../session';

/** `concordat upgrade`: exit 0 when the swarm knows which protocol the asked member's software knows. */
export function registerUpgrade(program: Command, session: Session): void {
  askingOptions(
    program.command('upgrade').description('tell the swarm that the asked member runs a release with a newer protocol'),
  ).action(
    session.action(async (options: AskingOptions) => {
      const asking = new Asking(options, session);
      const [{ node_id: node, protocol }, { node_statuses: members }] = await Promise.all([
        asking.api.call('get_health'),
        asking.api.call('get_cluster_status'),
      ]);
      const told = members.find(({ node_id: name }) => name === node)?.protocol ?? 1;
      if (told < protocol) return asking.ask({ kind: 'upgrade', node_id: node, protocol });
      if (told > protocol)
        throw new CliError(EXIT.no, 'OUTDATED', `${node} knows protocol ${protocol}, and the swarm counts on ${told}.`);
      session.output.result(
        { node_id: node, protocol },
        () => `The swarm knows that ${node} knows protocol ${protocol}.`,
      );
      return EXIT.done;
    }),
  );
}
