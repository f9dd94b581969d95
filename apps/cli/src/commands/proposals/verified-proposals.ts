import { existsSync } from 'node:fs';
import { type ConnectOptions, NotDecidedError } from '@concordat/client';
import { type DecisionProof } from '@concordat/client/verify';
import { type Genesis, genesisToJson, jsonMeaning, JsonText, writeJson } from '@concordat/protocol';
import { checkDecision, CliError, EXIT, type ProposalState, readGenesisFile, usageError } from '@concordat/tooling';
import { Option } from 'commander';
import { pinOf } from '../../arguments/epoch-pin';
import { apiOf } from '../../member-api';
import { memberUrlOf, type ServerOptions, type Session, tokenOf } from '../../session';
import { toCliError } from '../../state/connection';
import { verifyFetchingMissing } from '../../verification/verification';

/** The options of a command that shows decisions. */
export interface VerifyingOptions extends ServerOptions {
  readonly genesis: string;
  readonly unverified?: boolean;
}

/** Creates the `--unverified` option. */
export const unverifiedOption = (): Option =>
  new Option('--unverified', "trust one member's response, which needs no genesis").conflicts('genesis');

/** Returns the swarm's genesis, or undefined for `--unverified`. Throws a CliError if there is neither. */
export function trustedGenesis({ genesis, unverified }: VerifyingOptions, { args }: Session): Genesis | undefined {
  if (unverified === true) return undefined;
  const isNamed = args.some((word) => word === '--genesis' || word.startsWith('--genesis='));
  if (isNamed || existsSync(genesis)) return readGenesisFile(genesis);
  throw usageError(
    'no genesis was found, so the response cannot be verified: pass --genesis FILE or --context NAME, or start a local swarm with `concordat up`. To trust whichever member responds, pass --unverified.',
  );
}

/** Returns the options with which the client library reaches the selected member, and then the swarm's other members. */
export function reachOfMembers(options: ServerOptions, session: Session): ConnectOptions {
  const { target } = session;
  const servers = [...new Set([memberUrlOf(options, session), ...target.urlsOf('member')])];
  return { ...target.accessTo(servers, tokenOf(session)), pin: pinOf({}, session) };
}

const valueOf = (text: string | undefined, value: unknown): unknown =>
  text === undefined ? value : new JsonText(text);

/**
 * Returns a member's report of a proposal, with the decision or the failure that the other members confirm in place of
 * the reported one. Rejects with a CliError if neither can be verified.
 */
export async function verifiedState(
  id: string,
  reported: ProposalState,
  genesis: Genesis,
  reach: ConnectOptions,
): Promise<ProposalState> {
  const { connect } = await import('../../state/full-client');
  const swarm = await connect({ ...reach, genesis: genesisToJson(genesis) });
  try {
    const { value, valueText, view, certificate, committedBy = [] } = await swarm.decision(id);
    return {
      ...(reported.status === 'decided' && reported),
      ...{ proposal_id: id, status: 'decided', decided_value: valueOf(valueText, value) },
      ...{ view, votes_received: committedBy.length, certificate },
    };
  } catch (thrown) {
    if (!(thrown instanceof NotDecidedError)) throw toCliError(thrown);
    if (thrown.status === reported.status && (thrown.status === 'active' || thrown.code === 'NOT_DECIDED'))
      return reported;
    throw new CliError(EXIT.no, thrown.code, `${thrown.message}.`);
  } finally {
    await swarm.close();
  }
}

/** Returns the state of a proposal that this command has submitted. Rejects unless its certificate is for `value`. */
export async function verifiedDecision(
  reported: ProposalState,
  value: unknown,
  genesis: Genesis,
  options: ServerOptions,
  session: Session,
): Promise<ProposalState> {
  const { proposal_id: id, certificate } = reported;
  const verdict = await verifyFetchingMissing(
    ({ across }) => checkDecision(certificate, genesis, across),
    { across: { pin: pinOf({}, session) } },
    () => apiOf(options, session),
    genesis,
  );
  const isOwn = ({ proposal_id: provenId, value_text: text }: DecisionProof): boolean =>
    provenId === id && text !== undefined && jsonMeaning(text) === jsonMeaning(writeJson(value));
  if (verdict.holds && isOwn(verdict)) {
    const { value_text: text, decided_value: decided, view, committed_by: voters } = verdict;
    return { ...reported, decided_value: valueOf(text, decided), view, votes_received: voters.length };
  }
  const reason = verdict.holds ? 'it belongs to another proposal' : verdict.reason;
  const message = `the member reports that the value is decided, but its certificate is invalid: ${reason}. The value may still have been decided: check that before you retry.`;
  throw new CliError(EXIT.no, 'UNPROVEN', message);
}
