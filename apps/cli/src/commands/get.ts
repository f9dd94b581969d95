import { type Command } from 'commander';
import { EXIT, usageError } from '../errors';
import { proposalIdText } from '../options';
import { apiOf, serverOption, type ServerOptions, type Session } from '../session';
import { describeProposal, writeCertificate } from './proposal-text';

interface GetOptions extends ServerOptions {
  readonly cert?: string;
  readonly compact?: boolean;
}

/** `concordat get ID`: exit 0 when it is decided. */
export function registerGet(program: Command, session: Session): void {
  program
    .command('get')
    .description('show what became of a proposal')
    .argument('<id>', 'proposal id: <node>:<view>:<n>, or <client>:<nonce>', proposalIdText)
    .option('--cert <file>', 'write the certificate of the decision to a file')
    .option('--compact', "with one signature of the swarm in place of its members': see `concordat swarm-key`")
    .addOption(serverOption())
    .action(
      session.action(async (id: string, options: GetOptions) => {
        const api = apiOf(options, session);
        if (options.compact === true && options.cert === undefined)
          throw usageError('--compact says how to write the certificate: name a file with --cert.');
        const found = await api.call('get_proposal', { proposal_id: id });
        const isCompact = options.compact === true && found.status === 'decided';
        const state = isCompact
          ? { ...found, certificate: await api.call('get_compact_certificate', { proposal_id: id }) }
          : found;
        if (options.cert !== undefined) writeCertificate(options.cert, state);
        session.output.result(state, () => describeProposal(state, options.cert));
        return state.status === 'decided' ? EXIT.done : EXIT.no;
      }),
    );
}
