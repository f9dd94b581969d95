import { type AnswerOf } from '@concordat/api';
import { faultMargin, whatIf, type FaultMargin } from '@concordat/consensus';
import { blsKeyOf, signatureSuite } from '@concordat/crypto';
import {
  decodeEpochTable,
  fromBase64Url,
  isRefusal,
  needsBlsKeys,
  parseOperation,
  toBase64Url,
  type Epoch,
  type EpochTable,
  type Operation,
} from '@concordat/protocol';
import {
  CliError,
  EXIT,
  fetchEpochs,
  readGenesisFile,
  renderTable,
  usageError,
  type ExitCode,
  type HttpApi,
} from '@concordat/tooling';
import { type Command } from 'commander';
import { genesisOption } from '../../discovery/parts';
import { number } from './change-request';
import { maxEpochAgeOption } from '../../arguments/options';
import { NODE_ID_OPTION, F_OPTION } from '../../arguments/member-options';
import { apiOf } from '../../member-api';
import { serverOption, type ServerOptions, type Session } from '../../session';

interface WhatIfOptions extends ServerOptions {
  readonly nodeId: string;
  readonly genesis: string;
  readonly maxEpochAge: number;
  readonly initialReputation?: number;
  readonly f?: number;
  readonly score: number;
}

/**
 * Registers `concordat member what-if` and its subcommands, which preview the fault tolerance after a membership
 * change. They change nothing, and exit with 1 if the rules forbid the change.
 */
export function registerWhatIf(program: Command, session: Session): void {
  const group = program
    .command('what-if')
    .description('Preview how a membership change would affect fault tolerance, without making the change.');
  const command = (name: string, description: string): Command =>
    group
      .command(name)
      .description(description)
      .requiredOption(...NODE_ID_OPTION)
      .addOption(genesisOption())
      .addOption(maxEpochAgeOption())
      .addOption(serverOption());
  const action = (operationOf: (options: WhatIfOptions, table: EpochTable) => object) =>
    session.action((options: WhatIfOptions) => show(options, session, operationOf));

  command('join', 'Preview the fault tolerance after a node joins.')
    .option('--initial-reputation <number>', "the new member's reputation, from 0 to 1 (default: 1)", number)
    .option(...F_OPTION)
    .action(
      action(({ initialReputation, f }, table) => {
        // The preview does not depend on the new member's key, so use a throwaway key.
        const { publicKey, privateKey } = signatureSuite(table.signatureScheme).generate();
        const bls = needsBlsKeys(table) ? blsKeyOf(privateKey) : undefined;
        return {
          kind: 'join',
          epoch: table.epoch,
          stable_sequence: 0,
          public_key: toBase64Url(publicKey),
          proof_of_possession: 'AA',
          ...(bls === undefined
            ? {}
            : { bls_key: toBase64Url(bls.publicKey), bls_possession: toBase64Url(bls.possession) }),
          ...(initialReputation === undefined ? {} : { initial_reputation: initialReputation }),
          ...(f === undefined ? {} : { f }),
        };
      }),
    );
  command('leave', 'Preview the fault tolerance after a member leaves.')
    .option(...F_OPTION)
    .action(action(({ f }) => ({ kind: 'leave', ...(f === undefined ? {} : { f }) })));
  command('reputation', "Preview the fault tolerance after a member's behaviour is scored.")
    .requiredOption('--score <number>', 'behaviour score, from 0 (worst) to 1 (best)', number)
    .action(action(({ score }) => ({ kind: 'reputation', behavior_score: score, reason: '' })));
  command('isolate', 'Preview the fault tolerance after a member is isolated.').action(
    action(() => ({ kind: 'isolate', proof: 'AA' })),
  );
  command('release', 'Preview the fault tolerance after an isolated member is released.').action(
    action(() => ({ kind: 'release' })),
  );
}

async function show(
  options: WhatIfOptions,
  session: Session,
  operationOf: (options: WhatIfOptions, table: EpochTable) => object,
): Promise<ExitCode> {
  const { table, pending, idle } = await tableOf(apiOf(options, session), options);
  const operation = parseOperation({ ...operationOf(options, table), nonce: 1, node_id: options.nodeId });
  if (isRefusal(operation)) throw usageError(`${operation.refused.replace(/^operation\./, '')}.`);
  const result = whatIf(table, operation);
  if (isRefusal(result)) throw new CliError(EXIT.no, 'CHANGE_REFUSED', `${result.refused}.`);
  const [before, after] = [faultMargin(result.before, idle), faultMargin(result.after, idle)];
  const value = {
    operation: operation.kind,
    node_id: options.nodeId,
    pending,
    not_voting: [...idle],
    before: shown(before),
    after: shown(after),
  };
  session.output.result(value, () => describe(operation, before, after, pending, idle));
  return EXIT.done;
}

/** Returns true if a member is not voting. */
const isIdle = ({ not_voting_because: why }: AnswerOf<'get_cluster_status'>['node_statuses'][number]): boolean =>
  why !== null;

/**
 * Returns the member table against which a change would be validated, and the members that are not voting. The table is
 * that of the next epoch if one is already decided, otherwise the current one.
 */
async function tableOf(
  api: HttpApi,
  { genesis: file, maxEpochAge }: WhatIfOptions,
): Promise<{ readonly table: EpochTable; readonly pending: boolean; readonly idle: ReadonlySet<string> }> {
  const genesis = readGenesisFile(file);
  const { epoch, next_epoch: next, node_statuses: nodes } = await api.call('get_cluster_status');
  const idle = new Set(nodes.filter(isIdle).map((node) => node.node_id));
  if (next !== null) return { table: decodeEpochTable(fromBase64Url(next.table)), pending: true, idle };
  const current = (await fetchEpochs(api, genesis, { since: epoch, maxEpochAge })).of(epoch as Epoch);
  if (current === undefined)
    throw new CliError(EXIT.no, 'EPOCH_UNKNOWN', `the member did not return the member table of epoch ${epoch}.`);
  return { table: current.table, pending: false, idle };
}

const shown = (margin: FaultMargin): object => ({
  n: margin.n,
  f: margin.f,
  quorum: margin.quorumWeight,
  total_weight: margin.totalWeight,
  heaviest_f: margin.heaviestF,
  may_fail: margin.mayFail,
});

function describe(
  { kind, node_id: node }: Operation,
  before: FaultMargin,
  after: FaultMargin,
  pending: boolean,
  idle: ReadonlySet<string>,
): string {
  const row = (name: string, of: (margin: FaultMargin) => unknown): unknown[] => [name, of(before), of(after)];
  const bound = ({ heaviestF, totalWeight }: FaultMargin): string => `3 * ${heaviestF} < ${totalWeight}`;
  const rows = [
    row('members (n)', ({ n }) => n),
    row('Byzantine members tolerated (f)', ({ f }) => f),
    row('quorum (Q)', ({ quorumWeight }) => quorumWeight),
    row('weight bound (3F < W)', bound),
    row('arbitrary members that may fail', ({ mayFail }) => mayFail),
  ];
  const basis = pending
    ? ' (the column "before" includes changes that are already decided and take effect in the next epoch)'
    : '';
  const lost =
    idle.size === 0 ? '' : `; ${[...idle].join(', ')} ${idle.size === 1 ? 'is' : 'are'} currently not voting`;
  return `${kind} ${node}${basis}${lost}:\n${renderTable(['', 'before', 'after'], rows)}`;
}
