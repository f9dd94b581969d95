import { type MemberChange, toBase64Url } from '@concordat/protocol';
import {
  type HttpApi,
  proveMemberKey,
  readGenesisFile,
  readMemberKey,
  usageError,
  type ProvenKey,
} from '@concordat/tooling';
import { type Command } from 'commander';
import { repeated } from '../../arguments/options';
import { NODE_ID_OPTION, F_OPTION } from '../../arguments/member-options';
import { warnOfDepartingClients } from '../../changes/departing-clients';
import { apiOf } from '../../member-api';
import { type Session } from '../../session';
import { newestProof, proofIn } from '../audit/evidence';
import {
  changeRequestOptions,
  number,
  requestChange,
  signsAsQuorum,
  type ChangeRequestOptions,
} from './change-request';
import { readKeyProof } from './prove-key';

/** The options of all membership commands. Each command uses only some of them. */
interface ChangeOptions extends ChangeRequestOptions {
  readonly key?: string;
  readonly nodeId: string;
  readonly capability: readonly string[];
  readonly initialReputation?: number;
  readonly f?: number;
  readonly score: number;
  readonly reason: string;
  readonly evidence?: string;
}

const PROOF_OPTION = ['--proof <file>', 'the file from `concordat member prove-key`, in place of --key'] as const;

/** Returns the new key of a `join` or `rotate`, with its proof of possession. */
async function newKey(options: Omit<ChangeOptions, 'capability'>, api: HttpApi): Promise<ProvenKey> {
  const { key, proof, nodeId, genesis } = options;
  if (proof !== undefined && key === undefined) return readKeyProof(proof, options);
  if (proof !== undefined || key === undefined) throw usageError('pass exactly one of --key and --proof.');
  const stored = readMemberKey(key);
  const position = signsAsQuorum(options) ? await api.call('get_cluster_status') : undefined;
  return proveMemberKey(readGenesisFile(genesis), nodeId, stored, position);
}

/** Registers `concordat member join`, `leave`, `rotate`, `reputation`, `isolate` and `release`. */
export function registerMembership(program: Command, session: Session): void {
  const command = (name: string, description: string): Command =>
    changeRequestOptions(program.command(name).description(description)).requiredOption(...NODE_ID_OPTION);
  const action = (build: (options: ChangeOptions, api: HttpApi) => Promise<MemberChange>) =>
    session.action(async (options: ChangeOptions) =>
      requestChange(await build(options, apiOf(options, session)), options, session),
    );

  command(
    'join',
    'Add a node that you run yourself to the member table. The node must already have a key. For a local swarm, `concordat member add-node` also creates and starts the node.',
  )
    .option(...PROOF_OPTION)
    .option('--key <file>', "the new node's private key file, used to prove possession of the key")
    .option('--capability <name>', 'a capability of the new member; repeatable', repeated, [])
    .option('--initial-reputation <number>', "the new member's reputation, from 0 to 1 (default: 1)", number)
    .option(...F_OPTION)
    .action(
      action(async ({ capability, initialReputation, f, ...options }, api) => ({
        kind: 'join',
        ...(await newKey(options, api)),
        ...(capability.length === 0 ? {} : { capabilities: capability }),
        ...(initialReputation === undefined ? {} : { initial_reputation: initialReputation }),
        ...(f === undefined ? {} : { f }),
      })),
    );
  command('leave', 'Remove a member from the member table.')
    .option(...F_OPTION)
    .action(
      action(async ({ nodeId, f }, api) => {
        await warnOfDepartingClients(api, nodeId, session.output);
        return { kind: 'leave', node_id: nodeId, ...(f === undefined ? {} : { f }) };
      }),
    );
  command('rotate', "Replace a member's key with a new one.")
    .option(...PROOF_OPTION)
    .option('--key <file>', 'the new private key file')
    .action(
      action(async (options, api) => ({
        kind: 'rotate',
        ...(await newKey(options, api)),
      })),
    );
  command('reputation', "Score a member's behaviour. The score makes up 30 % of the member's new reputation.")
    .requiredOption('--score <number>', 'behaviour score, from 0 (worst) to 1 (best)', number)
    .option('--reason <text>', 'reason for the score, stored with the change', '')
    .action(
      action(({ nodeId, score, reason }) =>
        Promise.resolve({ kind: 'reputation', node_id: nodeId, behavior_score: score, reason }),
      ),
    );
  command('isolate', 'Isolate a member that is proven to be Byzantine, so that its votes no longer count.')
    .option('--evidence <file>', 'evidence file (default: the newest evidence that the contacted member has stored)')
    .action(
      action(async ({ nodeId, evidence, genesis }, api) => ({
        kind: 'isolate',
        node_id: nodeId,
        proof: toBase64Url(await (evidence === undefined ? newestProof(api, nodeId) : proofIn(evidence, api, genesis))),
      })),
    );
  command('release', 'End the isolation of a member, so that its votes count again.').action(
    action(({ nodeId }) => Promise.resolve({ kind: 'release', node_id: nodeId })),
  );
}
