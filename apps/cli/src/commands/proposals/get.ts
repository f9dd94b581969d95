import { EXIT, usageError } from '@concordat/tooling';
import { type Command } from 'commander';
import { proposalIdText } from '../../arguments/options';
import { genesisOption } from '../../discovery/parts';
import { apiOf } from '../../member-api';
import { serverOption, type Session } from '../../session';
import { describeProposal, writeCertificate } from './proposal-text';
import {
  trustedGenesis,
  unverifiedOption,
  reachOfMembers,
  verifiedState,
  type VerifyingOptions,
} from './verified-proposals';

interface GetOptions extends VerifyingOptions {
  readonly cert?: string;
  readonly compact?: boolean;
}

/** Registers `concordat proposal get ID`. Exits with 0 if the proposal is decided. */
export function registerGet(program: Command, session: Session): void {
  program
    .command('get')
    .description(
      'Show the status of a proposal, and optionally save its certificate. Exits with 0 if the proposal is decided.',
    )
    .argument('<id>', 'proposal id: <node>:<view>:<n>, or <client>:<nonce>', proposalIdText)
    .option('--cert <file>', "write the decision's certificate to this file")
    .option(
      '--compact',
      "with --cert: use one swarm signature instead of the members' signatures (see `concordat audit swarm-key`)",
    )
    .addOption(serverOption())
    .addOption(genesisOption())
    .addOption(unverifiedOption())
    .action(
      session.action(async (id: string, options: GetOptions) => {
        const api = apiOf(options, session);
        if (options.compact === true && options.cert === undefined)
          throw usageError('--compact requires --cert, which names the certificate file.');
        const genesis = trustedGenesis(options, session);
        const reported = await api.call('get_proposal', { proposal_id: id });
        const found =
          genesis === undefined
            ? reported
            : await verifiedState(id, reported, genesis, reachOfMembers(options, session));
        const isCompact = options.compact === true && found.status === 'decided';
        const state = isCompact
          ? { ...found, certificate: await api.call('get_compact_certificate', { proposal_id: id }) }
          : found;
        if (options.cert !== undefined) writeCertificate(options.cert, state, session.output);
        session.output.result(state, () => describeProposal(state, options.cert, genesis !== undefined));
        return state.status === 'decided' ? EXIT.done : EXIT.no;
      }),
    );
}
