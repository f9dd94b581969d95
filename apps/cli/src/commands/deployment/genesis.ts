import { existsSync } from 'node:fs';
import { weightsByReputation } from '@concordat/consensus';
import { nativeHash } from '@concordat/crypto';
import { GUARD_ROLES } from '@concordat/guards';
import {
  foundingThreshold,
  numberedKeyFiles,
  settingsOf,
  TABLE_TERM_END,
  type OperatorForm,
  type SwarmForm,
} from '@concordat/local-swarm';
import {
  fromBase64Url,
  faultsTolerated,
  isId,
  LEADER_ELECTIONS,
  needsBlsKeys,
  nodeId,
  REPUTATION_ONE,
  swarmId,
  type LeaderElection,
  type MemberOptions,
  type SignatureScheme,
  type TableGuard,
} from '@concordat/protocol';
import {
  createGenesis,
  createMemberKeys,
  EXIT,
  genesisText,
  makeKey,
  renderFields,
  usageError,
  writeGenesisFile,
  type ExitCode,
} from '@concordat/tooling';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { integer, publicKeyArgument } from '../../arguments/options';
import { ignoreKeyFile } from '../../output/ignored-key';
import { type Session } from '../../session';
import { warnOfThresholdOne } from '../../arguments/operator-form-options';
import { foundingOptions } from '../../arguments/founding-options';
import { writeOutput } from '../../output/output-file';
import { isOutputStream } from '../../output/output-target';

interface GenesisOptions extends SwarmForm, OperatorForm {
  readonly swarm: string;
  readonly nodes?: number;
  readonly member: readonly MemberOptions[];
  readonly keys?: string;
  readonly f?: number;
  readonly operator: readonly Uint8Array[];
  readonly operatorKeyOut?: string;
  readonly guard: readonly TableGuard[];
  readonly scheme: SignatureScheme;
  readonly leaderElection: LeaderElection;
  readonly weightedVoting?: boolean;
  readonly weight: readonly Choice[];
  readonly reputation: readonly Choice[];
  readonly local?: boolean;
  readonly out?: string;
}

/**
 * Registers `concordat setup genesis`, which creates a swarm's genesis file. Members' private keys are written only to
 * the `--keys` directory.
 */
export function registerGenesis(program: Command, session: Session): void {
  foundingOptions(program.command('genesis'), session)
    .description("Create a genesis: the public file that lists a swarm's first members, operators and settings.")
    .option('--nodes <n>', 'generate this many members, named node-0, node-1, ...; requires --keys', integer(1, 1024))
    .option('--keys <dir>', 'directory for the keys that --nodes generates, as DIR/<node>/key.json')
    .option(
      '--member <id=key>',
      'a member id and its public key, as printed by `concordat setup key`; repeat for each member',
      memberArgument,
      [],
    )
    .option(
      '--operator <key>',
      'public key of an operator, who may change the member table; repeat for each operator',
      operatorArgument,
      [],
    )
    .option(
      '--operator-key-out <file>',
      'generate an operator key, and write the private key to this file; with --operators, the other files are numbered, as in operator-2.json',
    )
    .option(
      '--guard <role=key>',
      "a guard's role and public key; the guard then needs no appointment; repeatable",
      guardArgument,
      [],
    )
    .addOption(
      new Option('--leader-election <way>', 'how leaders are chosen: in equal turns, or according to reputation')
        .choices(Object.keys(LEADER_ELECTIONS))
        .default('round-robin'),
    )
    .option('--weighted-voting', "count each vote with its member's weight")
    .option(
      '--weight <id=weight>',
      'weight of a member; repeatable; requires --weighted-voting (default: 1 if any weight is set, otherwise derived from reputation)',
      choice(weightOf),
      [],
    )
    .option(
      '--reputation <id=score>',
      'reputation of a member, from 0 to 1; repeatable (default: 1)',
      choice(reputationOf),
      [],
    )
    .option('--local', 'mark the swarm as local to this machine, which allows `concordat lab attack`')
    .option('--out <file>', 'write the genesis to this file instead of standard output')
    .action(session.action((options: GenesisOptions) => makeGenesis(options, session)));
}

function makeGenesis(options: GenesisOptions, session: Session): ExitCode {
  const { out, operator, guard: guards, scheme } = options;
  // A refusal after the keys are generated would leave keys that belong to no swarm.
  if (out !== undefined && !isOutputStream(out) && existsSync(out))
    throw usageError(`${out} already exists; a genesis is never overwritten.`);
  const keyFiles = operatorFilesOf(options);
  const operatorThreshold = foundingThreshold(options, operator.length + keyFiles.length);
  const settings = settingsOf(options, countOf(options), options.f);
  const members = withChoices(membersOf(options, needsBlsKeys(settings)), options);
  const operators = [...operator, ...keyFiles.map((file) => makeKey(file, scheme).publicKey)];
  for (const file of keyFiles) ignoreKeyFile(file, session.output);
  const genesis = createGenesis({ ...options, ...settings, members, operators, operatorThreshold, guards });
  warnOfThresholdOne(session.output, options, genesis.table);
  if (out === undefined) {
    session.surroundings.out(genesisText(genesis));
    return EXIT.done;
  }
  if (isOutputStream(out)) writeOutput(out, genesisText(genesis), { output: session.output });
  else writeGenesisFile(out, genesis);
  const id = swarmId(nativeHash, genesis);
  const { f } = genesis.table;
  const value = { file: out, swarm: genesis.swarm, swarm_id: id, nodes: members.length, f };
  session.output.result(value, () =>
    renderFields([
      ['genesis', out],
      ['swarm', `${genesis.swarm} (${id})`],
      ['members', members.length],
      ['faults tolerated', f],
      [
        'operators',
        operators.length > 1
          ? `${operators.length}, of which ${operatorThreshold} must approve a change`
          : operators.length,
      ],
    ]),
  );
  return EXIT.done;
}

/** Returns the files for the operator keys that the command generates. */
function operatorFilesOf({
  operator,
  operators,
  operatorThreshold = 1,
  operatorKeyOut,
}: GenesisOptions): readonly string[] {
  const lacking = Math.max(1, operatorThreshold - operator.length);
  if (operatorKeyOut !== undefined) return numberedKeyFiles(operatorKeyOut, operators ?? lacking);
  if (operators === undefined) return [];
  throw usageError('--operators generates private keys: specify the first file with --operator-key-out.');
}

function countOf({ nodes, member }: GenesisOptions): number {
  if ((nodes === undefined) === (member.length === 0)) throw usageError('pass exactly one of --nodes and --member.');
  return nodes ?? member.length;
}

function membersOf({ nodes, keys, member, scheme }: GenesisOptions, withBlsKeys: boolean): readonly MemberOptions[] {
  if (nodes === undefined) {
    if (keys !== undefined)
      throw usageError('--keys requires --nodes: members listed with --member already have keys.');
    return member;
  }
  if (keys === undefined) throw usageError('--nodes generates private keys: specify their directory with --keys.');
  return createMemberKeys(keys, nodes, scheme, withBlsKeys);
}

const operatorArgument = (text: string, earlier: readonly Uint8Array[]): readonly Uint8Array[] => [
  ...earlier,
  publicKeyArgument(text),
];

function guardArgument(text: string, earlier: readonly TableGuard[]): readonly TableGuard[] {
  const role = GUARD_ROLES.find((name) => text.startsWith(`${name}=`));
  if (role === undefined)
    throw new InvalidArgumentError(`It must be <role>=<public key>, with one of the roles ${GUARD_ROLES.join(', ')}.`);
  return [
    ...earlier,
    { nodeId: role, role, publicKey: publicKeyArgument(text.slice(role.length + 1)), until: TABLE_TERM_END },
  ];
}

/** A weight or reputation that the command line sets for one member. */
interface Choice {
  readonly id: string;
  readonly value: number;
}

const weightOf = integer(1, 1_000_000);
const reputationOf = (text: string): number => {
  const value = Number(text);
  if (!/^(0|1|0?\.\d{1,6}|1\.0{1,6}|0\.\d{1,6})$/.test(text) || value > 1)
    throw new InvalidArgumentError('A reputation is a number from 0 to 1, with at most six decimals.');
  return Math.round(value * REPUTATION_ONE);
};

/** Creates a parser for a repeatable `<id>=<value>` option. */
const choice =
  (parse: (text: string) => number) =>
  (text: string, earlier: readonly Choice[]): readonly Choice[] => {
    const at = text.indexOf('=');
    if (at < 1) throw new InvalidArgumentError('It must be <id>=<value>.');
    return [...earlier, { id: text.slice(0, at), value: parse(text.slice(at + 1)) }];
  };

/**
 * Applies `--weight` and `--reputation` to the members. Throws a CliError if an option names an unknown member, or
 * names a member twice.
 */
function withChoices(
  members: readonly MemberOptions[],
  { weight, reputation, f, weightedVoting = false }: GenesisOptions,
): readonly MemberOptions[] {
  if (weight.length > 0 && !weightedVoting) throw usageError('--weight requires --weighted-voting.');
  const values = (what: string, choices: readonly Choice[]): ReadonlyMap<string, number> => {
    const byId = new Map(choices.map(({ id, value }) => [id, value]));
    const unknown = choices.find(({ id }) => !members.some((member) => member.nodeId === id));
    if (unknown !== undefined) throw usageError(`--${what} ${unknown.id}: there is no such member.`);
    if (byId.size < choices.length) throw usageError(`--${what} names a member twice.`);
    return byId;
  };
  const explicitWeights = values('weight', weight);
  const reputations = values('reputation', reputation);
  const scored = members.map((member) => ({ ...member, reputation: reputations.get(member.nodeId) ?? REPUTATION_ONE }));
  const weights =
    weightedVoting && explicitWeights.size === 0
      ? weightsFor(scored, f)
      : scored.map(({ nodeId: id }) => explicitWeights.get(id) ?? 1);
  return scored.map((member, index) => ({ ...member, weight: weights[index] ?? 1 }));
}

/**
 * Derives the members' voting weights from their reputations, with the same rule that the swarm applies in later
 * epochs. If `f` is too large for this number of members, this function uses the maximum; building the member table
 * reports the error.
 */
function weightsFor(members: readonly { readonly reputation: number }[], f: number | undefined): readonly number[] {
  const most = faultsTolerated(members.length);
  return weightsByReputation(
    members.map(({ reputation }) => reputation),
    Math.min(f ?? most, most),
  );
}

function memberArgument(text: string, earlier: readonly MemberOptions[]): readonly MemberOptions[] {
  const at = text.indexOf('=');
  const id = text.slice(0, at);
  if (at < 1 || !isId(id))
    throw new InvalidArgumentError('It must be <id>=<public key>, with an id of A-Z a-z 0-9 _ -.');
  try {
    const [publicKey, ...bls] = text
      .slice(at + 1)
      .split(':')
      .map(fromBase64Url);
    const [key, possession] = bls;
    if (publicKey === undefined || (bls.length !== 0 && bls.length !== 2))
      throw new RangeError('expected a public key, optionally followed by a BLS key and its proof of possession');
    const more = key === undefined || possession === undefined ? {} : { bls: { publicKey: key, possession } };
    return [...earlier, { nodeId: nodeId(id), publicKey, ...more }];
  } catch {
    throw new InvalidArgumentError('The public key must be base64url.');
  }
}
