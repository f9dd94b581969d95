import { highestNonceIn } from '@concordat/consensus';
import { PROTECTION_LEVELS, type ProtectionLevel, type SignedNote } from '@concordat/guards';
import { toBase64Url, type Operation } from '@concordat/protocol';
import { EXIT, type ExitCode } from '@concordat/tooling';
import { Argument, type Command, type Option } from 'commander';
import { genesisOption, PartOption } from '../../discovery/parts';
import { subjectToken } from '../../arguments/options';
import { OperatorSigner } from '../../protect/operator-signer';
import { OrchestratorApi } from '../../protect/orchestrator-api';
import { apiAt, apiOf } from '../../member-api';
import { serverOption, type ServerOptions, type Session } from '../../session';
import { newestProof, proofIn } from '../audit/evidence';

interface OverrideOptions extends ServerOptions {
  readonly operatorKey?: string;
  readonly genesis: string;
  readonly orchestrator?: string;
}

/** Creates the `--orchestrator` option. */
export const orchestratorOption = (): Option =>
  new PartOption('orchestrator', '--orchestrator <url>', 'URL of the orchestrator');

type Write = (signer: OperatorSigner) => SignedNote<'override'> | Promise<SignedNote<'override'>>;

/**
 * Adds a hint to the orchestrator's rejection if the rejection reports a nonce that is later than this machine's clock
 * (nonces are timestamps). The CLI deliberately does not retry with a higher nonce. If it did, a dishonest orchestrator
 * could report a nonce far in the future, keep the newly signed change, and submit that change at any later time.
 */
function explained(detail: string): string {
  if ((highestNonceIn(detail) ?? 0) <= Date.now()) return detail;
  return `${detail}: the earlier nonce was taken from a clock that was ahead of this machine's clock. Use \`concordat isolate\` or \`concordat release\` instead, which contact a member and can use a higher nonce`;
}

async function send(options: OverrideOptions, session: Session, write: Write): Promise<ExitCode> {
  const note = await write(new OperatorSigner(options.genesis, options.operatorKey));
  const url = options.orchestrator ?? session.target.address('orchestrator');
  const outcome = await apiAt(url, session, OrchestratorApi).call('override_protection', note);
  const detail = explained(outcome.detail);
  session.output.result({ ...outcome, detail }, () => detail);
  return outcome.done ? EXIT.done : EXIT.no;
}

/**
 * Registers `concordat override` and its subcommands. Each sends an operator-signed note to the orchestrator, which
 * performs and reports the action.
 */
export function registerOverride(program: Command, session: Session): void {
  const override = program
    .command('override')
    .description(
      "Trigger an orchestrator action manually, with an operator's key. The orchestrator is the guard that normally responds to threats automatically.",
    );
  const command = (name: string, description: string): Command =>
    override
      .command(name)
      .description(description)
      .option('--operator-key <file>', "operator's private key file (default: operator.json next to the genesis)")
      .addOption(genesisOption('genesis file of the swarm'))
      .addOption(orchestratorOption());
  const operation = (kind: 'isolate' | 'release', more: object): Operation =>
    ({ kind, nonce: Date.now(), ...more }) as Operation;

  command('isolate', 'Isolate a member that is proven to be Byzantine, so that its votes no longer count.')
    .requiredOption('--node-id <id>', 'id of the member', subjectToken)
    .option('--evidence <file>', 'evidence file (default: the newest evidence that the contacted member has stored)')
    .addOption(serverOption())
    .action(
      session.action((options: OverrideOptions & { readonly nodeId: string; readonly evidence?: string }) =>
        send(options, session, async (signer) => {
          const { nodeId, evidence, genesis } = options;
          const api = apiOf(options, session);
          const proof = await (evidence === undefined ? newestProof(api, nodeId) : proofIn(evidence, api, genesis));
          return signer.change(operation('isolate', { node_id: nodeId, proof: toBase64Url(proof) }));
        }),
      ),
    );
  command('release', 'End the isolation of a member, so that its votes count again.')
    .requiredOption('--node-id <id>', 'id of the member', subjectToken)
    .action(
      session.action((options: OverrideOptions & { readonly nodeId: string }) =>
        send(options, session, (signer) => signer.change(operation('release', { node_id: options.nodeId }))),
      ),
    );
  command('view-change', 'Ask the members to replace the current leader.')
    .addOption(serverOption())
    .action(
      session.action((options: OverrideOptions) =>
        send(options, session, async (signer) => {
          const { epoch, current_view: view } = await apiOf(options, session).call('get_cluster_status');
          return signer.override({ kind: 'members', command: { kind: 'view-change', epoch, view } });
        }),
      ),
    );
  command('level', 'Set the protection level, which determines how the guards respond to threats.')
    .addArgument(new Argument('<level>', 'protection level').choices(PROTECTION_LEVELS))
    .action(
      session.action((level: ProtectionLevel, options: OverrideOptions) =>
        send(options, session, (signer) => signer.override({ kind: 'level', level })),
      ),
    );
}
