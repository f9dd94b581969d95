import { highestNonceIn, type Operation } from '@concordat/consensus';
import { PROTECTION_LEVELS, type ProtectionLevel, type SignedNote } from '@concordat/guards';
import { toBase64Url } from '@concordat/protocol';
import { Argument, type Command, type Option } from 'commander';
import { genesisOption, PartOption } from '../discovery/parts';
import { EXIT, type ExitCode } from '../errors';
import { subjectToken } from '../options';
import { OperatorPen } from '../protect/operator-pen';
import { OrchestratorApi } from '../protect/orchestrator-api';
import { apiOf, serverOption, type ServerOptions, type Session, tokenOf } from '../session';
import { newestProof, proofIn } from './evidence';

interface OverrideOptions extends ServerOptions {
  readonly operatorKey?: string;
  readonly genesis: string;
  readonly orchestrator?: string;
}

/** Where an orchestrator listens. */
export const orchestratorOption = (): Option =>
  new PartOption('orchestrator', '--orchestrator <url>', 'the orchestrator');

type Write = (pen: OperatorPen) => SignedNote<'override'> | Promise<SignedNote<'override'>>;

/** Changes are numbered by the clock. None is signed with a later number on an orchestrator's word: it could hand that in at any time. */
function explained(detail: string): string {
  if ((highestNonceIn(detail) ?? 0) <= Date.now()) return detail;
  return `${detail}: that was numbered by a clock that was ahead of this one. \`concordat isolate\` and \`concordat release\` ask a member, and can go on above it`;
}

async function send(options: OverrideOptions, session: Session, write: Write): Promise<ExitCode> {
  const note = await write(new OperatorPen(options.genesis, options.operatorKey));
  const url = options.orchestrator ?? session.target.address('orchestrator');
  const outcome = await new OrchestratorApi(url, tokenOf(session)).call('override_protection', note);
  const detail = explained(outcome.detail);
  session.output.result({ ...outcome, detail }, () => detail);
  return outcome.done ? EXIT.done : EXIT.no;
}

/** `concordat override isolate|release|view-change|level`: by an operator's signature, through the orchestrator, which reports it. */
export function registerOverride(program: Command, session: Session): void {
  const override = program
    .command('override')
    .description("do by an operator's word what the orchestrator does by itself");
  const command = (name: string, description: string): Command =>
    override
      .command(name)
      .description(description)
      .option('--operator-key <file>', 'key of an operator (default: operator.json beside the genesis)')
      .addOption(genesisOption('genesis of the swarm'))
      .addOption(orchestratorOption());
  const operation = (kind: 'isolate' | 'release', more: object): Operation =>
    ({ kind, nonce: Date.now(), ...more }) as Operation;

  command('isolate', 'let the signatures of a proven Byzantine member count for nothing')
    .requiredOption('--node-id <id>', 'the member', subjectToken)
    .option('--evidence <file>', 'the proof (default: the newest that the asked member has on record)')
    .addOption(serverOption())
    .action(
      session.action((options: OverrideOptions & { readonly nodeId: string; readonly evidence?: string }) =>
        send(options, session, async (pen) => {
          const { nodeId, evidence, genesis } = options;
          const api = apiOf(options, session);
          const proof = await (evidence === undefined ? newestProof(api, nodeId) : proofIn(evidence, api, genesis));
          return pen.change(operation('isolate', { node_id: nodeId, proof: toBase64Url(proof) }));
        }),
      ),
    );
  command('release', 'let an isolated member vote again')
    .requiredOption('--node-id <id>', 'the member', subjectToken)
    .action(
      session.action((options: OverrideOptions & { readonly nodeId: string }) =>
        send(options, session, (pen) => pen.change(operation('release', { node_id: options.nodeId }))),
      ),
    );
  command('view-change', 'have the members give their leader up')
    .addOption(serverOption())
    .action(
      session.action((options: OverrideOptions) =>
        send(options, session, async (pen) => {
          const { epoch, current_view: view } = await apiOf(options, session).call('get_cluster_status');
          return pen.override({ kind: 'members', command: { kind: 'view-change', epoch, view } });
        }),
      ),
    );
  command('level', 'choose how much the guards do')
    .addArgument(new Argument('<level>').choices(PROTECTION_LEVELS))
    .action(
      session.action((level: ProtectionLevel, options: OverrideOptions) =>
        send(options, session, (pen) => pen.override({ kind: 'level', level })),
      ),
    );
}
