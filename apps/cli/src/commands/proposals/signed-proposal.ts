import { connect, NotDecidedError, type ProposeOptions } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { CliError, EXIT, type ProposalState, readGenesisFile, type SwarmContext } from '@concordat/tooling';
import { pinOf } from '../../arguments/epoch-pin';
import { type Session, tokenOf } from '../../session';
import { clientKeyFile } from '../../state/client-key';
import { toCliError } from '../../state/connection';

/**
 * Signs and submits a proposal. Every member accepts that, but only the member of the client's own
 * party signs a proposal on its behalf. Rejects with a CliError on failure.
 */
export async function proposeSigned(
  value: unknown,
  { wait, ...options }: ProposeOptions & { readonly wait: boolean },
  context: SwarmContext,
  session: Session,
): Promise<ProposalState> {
  const { target } = session;
  const genesis = readGenesisFile(context.genesis);
  const access = target.accessTo(target.urlsOf('member'), tokenOf(session));
  const keyFile =
    access.accessKeyFile ?? clientKeyFile({ genesis: context.genesis }, genesis.table.signatureScheme, session);
  const reach = { ...access, genesis: genesisToJson(genesis), accessKeyFile: keyFile, pin: pinOf({}, session) };
  const admitted = await connect({ ...reach, keyFile });
  let swarm = admitted;
  try {
    // A new key does not disturb the nonces of a program that proposes with the admitted one. A closed swarm refuses it.
    if (!(await admitted.clients.quotas()).closed) swarm = await connect(reach);
    if (!wait) {
      const { current_view: view } = await swarm.call('get_cluster_status');
      return { proposal_id: await swarm.propose(value, options), status: 'active', view };
    }
    const { proposalId, view, certificate, value: decided } = await swarm.decide(value, options);
    return { proposal_id: proposalId, status: 'decided', decided_value: decided, view, certificate };
  } catch (thrown) {
    throw thrown instanceof NotDecidedError
      ? new CliError(EXIT.no, thrown.code, `${thrown.message}.`)
      : toCliError(thrown);
  } finally {
    for (const each of new Set([swarm, admitted])) await each.close();
  }
}
