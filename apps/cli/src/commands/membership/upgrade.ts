import { CliError, EXIT } from '@concordat/tooling';
import { type Command } from 'commander';
import { changeRequestOptions, requestChange, type ChangeRequestOptions } from './change-request';
import { apiOf } from '../../member-api';
import { type Session } from '../../session';

/**
 * Registers `concordat member upgrade`. The command asks a member for the newest protocol version that it supports, and
 * records that version in the swarm. Exits with 0 once the version is recorded.
 */
export function registerUpgrade(program: Command, session: Session): void {
  changeRequestOptions(
    program
      .command('upgrade')
      .description('Record in the swarm that the contacted member now runs a release that supports a newer protocol.'),
  ).action(
    session.action(async (options: ChangeRequestOptions) => {
      const api = apiOf(options, session);
      const [{ node_id: node, protocol }, { node_statuses: members }] = await Promise.all([
        api.call('get_health'),
        api.call('get_cluster_status'),
      ]);
      const recorded = members.find(({ node_id: name }) => name === node)?.protocol ?? 1;
      if (recorded < protocol) return requestChange({ kind: 'upgrade', node_id: node, protocol }, options, session);
      if (recorded > protocol)
        throw new CliError(
          EXIT.no,
          'OUTDATED',
          `${node} supports only protocol ${protocol}, but the swarm has recorded protocol ${recorded} for it.`,
        );
      const known = `swarm has recorded that ${node} supports protocol ${protocol}`;
      if (options.out !== undefined) throw new CliError(EXIT.no, 'UNCHANGED', `the ${known}, so no file was written.`);
      session.output.result({ node_id: node, protocol }, () => `The ${known}. Nothing changed.`);
      return EXIT.done;
    }),
  );
}
