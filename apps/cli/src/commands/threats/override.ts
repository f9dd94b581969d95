import { PROTECTION_LEVELS, type ProtectionLevel, type OperatorCommand } from '@concordat/guards';
import { type MemberChange, toBase64Url } from '@concordat/protocol';
import { EXIT, type ExitCode, CliError } from '@concordat/tooling';
import { Argument, type Command, type Option } from 'commander';
import {
  type ApprovalOptions,
  approvalOptions,
  approveChange,
  forceOption,
  printApplied,
} from '../../changes/approve-change';
import { PartOption } from '../../discovery/parts';
import { NODE_ID_OPTION } from '../../arguments/member-options';
import { needsSeveralOperators } from '../../guards/current-table';
import { OperatorSigner } from '../../protect/operator-signer';
import { OrchestratorApi } from '../../protect/orchestrator-api';
import { apiAt, apiOf } from '../../member-api';
import { type Session } from '../../session';
import { newestProof, proofIn } from '../audit/evidence';

interface OverrideOptions extends ApprovalOptions {
  readonly orchestrator?: string;
}

/** Creates the `--orchestrator` option. */
export const orchestratorOption = (): Option =>
  new PartOption('orchestrator', '--orchestrator <url>', 'URL of the orchestrator');

async function send(command: OperatorCommand, options: OverrideOptions, session: Session): Promise<ExitCode> {
  const note = new OperatorSigner(options.genesis, options.operatorKey).override(command);
  const url = options.orchestrator ?? session.target.address('orchestrator');
  const outcome = await apiAt(url, session, OrchestratorApi).call('override_protection', note);
  session.output.result(outcome, () => outcome.detail);
  return outcome.done ? EXIT.done : EXIT.no;
}

const changeMember = async (change: MemberChange, options: OverrideOptions, session: Session): Promise<ExitCode> =>
  printApplied(await approveChange(change, options, session), options, session);

async function instruct(command: OperatorCommand, options: OverrideOptions, session: Session): Promise<ExitCode> {
  if (options.out === undefined && !(await needsSeveralOperators(options, session)))
    return send(command, options, session);
  const { id, revision } = await approveChange({ kind: 'override', command }, options, session);
  const url = options.orchestrator ?? session.target.urlsOf('orchestrator')[0];
  if (url === undefined) {
    session.output.result({ id }, () => `change ${id} is applied. Every running orchestrator executes it within 5 s.`);
    return EXIT.done;
  }
  try {
    const outcome = await apiAt(url, session, OrchestratorApi).call('override_protection', {
      applied_revision: revision,
    });
    session.output.result({ id, ...outcome }, () => outcome.detail);
    return EXIT.done;
  } catch (thrown) {
    if (!(thrown instanceof CliError)) throw thrown;
    throw new CliError(
      thrown.exitCode,
      thrown.code,
      `change ${id} is applied, but the orchestrator did not confirm it: ${thrown.message}`,
      { cause: thrown },
    );
  }
}

/**
 * Registers `concordat guard override` and its subcommands. With an operator threshold of 1, those that change no
 * member send a signed note to the orchestrator. Otherwise each approves a change.
 */
export function registerOverride(program: Command, session: Session): void {
  const override = program
    .command('override')
    .description(
      "Trigger an orchestrator action manually, with an operator's key; with an operator threshold, each operator runs the same command. The orchestrator is the guard that normally responds to threats automatically.",
    );
  const command = (name: string, description: string): Command =>
    approvalOptions(override.command(name)).description(description).addOption(orchestratorOption());

  command('isolate', 'Isolate a member that is proven to be Byzantine, so that its votes no longer count.')
    .requiredOption(...NODE_ID_OPTION)
    .option('--evidence <file>', 'evidence file (default: the newest evidence that the contacted member has stored)')
    .addOption(forceOption())
    .action(
      session.action(async (options: OverrideOptions & { readonly nodeId: string; readonly evidence?: string }) => {
        const { nodeId, evidence, genesis } = options;
        const api = apiOf(options, session);
        const proof = await (evidence === undefined ? newestProof(api, nodeId) : proofIn(evidence, api, genesis));
        return changeMember({ kind: 'isolate', node_id: nodeId, proof: toBase64Url(proof) }, options, session);
      }),
    );
  command('release', 'End the isolation of a member, so that its votes count again.')
    .requiredOption(...NODE_ID_OPTION)
    .action(
      session.action((options: OverrideOptions & { readonly nodeId: string }) =>
        changeMember({ kind: 'release', node_id: options.nodeId }, options, session),
      ),
    );
  command('view-change', 'Ask the members to replace the current leader.').action(
    session.action(async (options: OverrideOptions) => {
      const { epoch, current_view: view } = await apiOf(options, session).call('get_cluster_status');
      return instruct({ kind: 'members', command: { kind: 'view-change', epoch, view } }, options, session);
    }),
  );
  command('level', 'Set the protection level, which determines how the guards respond to threats.')
    .addArgument(new Argument('<level>', 'protection level').choices(PROTECTION_LEVELS))
    .action(
      session.action((level: ProtectionLevel, options: OverrideOptions) =>
        instruct({ kind: 'level', level }, options, session),
      ),
    );
}
