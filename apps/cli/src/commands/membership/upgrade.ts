import { DAY_MS, FIRST_PROTOCOL, supports } from '@concordat/protocol';
import { RECORD_BYTES, REMEMBER_MS } from '@concordat/shared-state';
import { CliError, EXIT } from '@concordat/tooling';
import { type Command } from 'commander';
import { changeRequestOptions, requestChange, requesterOf, type ChangeRequestOptions } from './change-request';
import { roundedSizeText } from '../../arguments/size';
import { type Session } from '../../session';

const REMEMBER_DAYS = REMEMBER_MS / DAY_MS;
const KEYS_NOTE =
  `once all members have protocol ${FIRST_PROTOCOL.keyRecords}, they remember the key of each ticket that has run for ${REMEMBER_DAYS} days, unless its policy has \`--remember 0\` or keeps tickets for less than 30 days. ` +
  `A key takes ${RECORD_BYTES} bytes, so 1,000 tickets a day add ${roundedSizeText(1000 * REMEMBER_DAYS * RECORD_BYTES)}. The upgrade raises no limit, share or quota, and a full one refuses new tickets. ` +
  'After a day of normal use, `concordat status` shows how many days the room lasts, and how to make more.';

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
      const asking = requesterOf(options, session);
      const [{ node_id: node, protocol }, { node_statuses: members }] = await Promise.all([
        asking.api.call('get_health'),
        asking.api.call('get_cluster_status'),
      ]);
      const recorded = members.find(({ node_id: name }) => name === node)?.protocol ?? 1;
      if (!supports(recorded, 'keyRecords') && supports(protocol, 'keyRecords'))
        session.output.event({ event: 'keys_remembered', message: KEYS_NOTE }, `note: ${KEYS_NOTE}`);
      if (recorded < protocol)
        return requestChange(asking, () => ({ kind: 'upgrade', node_id: node, protocol }), options, session);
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
