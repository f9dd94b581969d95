import { GUARD_ROLES, type GuardRole } from '@concordat/guards';
import { appointmentText, appointWith } from '@concordat/local-swarm';
import { equalBytes, toBase64Url } from '@concordat/protocol';
import { EXIT, readGenesisFile, readMemberKey, renderFields, usageError, type ExitCode } from '@concordat/tooling';
import { Option, type Command } from 'commander';
import { type ApprovalOptions, approvalOptions, approveChange, printApplied } from '../../changes/approve-change';
import { publicKeyArgument, subjectToken } from '../../arguments/options';
import { needsSeveralOperators } from '../../guards/current-table';
import { checkUntil, untilOption } from '../../guards/until-option';
import { writeOutput } from '../../output/output-file';
import { type Session } from '../../session';
import { operatorKeyFile } from '../../state/client-key';

interface AppointOptions extends ApprovalOptions {
  readonly role: GuardRole;
  readonly nodeId?: string;
  readonly publicKey?: Uint8Array;
  readonly keyFile?: string;
  readonly until: number;
}

/**
 * Registers `concordat guard appoint`, with which an operator authorizes a key to act as a guard. For a local swarm,
 * `up` does this automatically.
 */
export function registerAppoint(program: Command, session: Session): void {
  approvalOptions(program.command('appoint'))
    .description(
      'Authorize a key to act as a guard (a monitoring service) until a given date. The guard enters the member table when enough operators have run the same command. With an operator threshold of 1, --out signs an appointment file instead, offline.',
    )
    .addOption(new Option('--role <role>', 'role of the guard').choices(GUARD_ROLES).makeOptionMandatory())
    .option('--node-id <id>', 'name of the guard (default: its role)', subjectToken)
    .option('--public-key <key>', "the guard's public key, as printed by `concordat setup key`", publicKeyArgument)
    .option('--key-file <file>', "the guard's private key file, as an alternative to --public-key")
    .addOption(untilOption())
    .action(session.action((options: AppointOptions) => appoint(options, session)));
}

async function appoint(options: AppointOptions, session: Session): Promise<ExitCode> {
  const { role, nodeId = role, until, out } = options;
  checkUntil(until);
  if (out !== undefined && !(await needsSeveralOperators(options, session))) return signFile(out, options, session);
  const change = { kind: 'appoint', node_id: nodeId, role, public_key: toBase64Url(keyOf(options)), until } as const;
  return printApplied(await approveChange(change, options, session), options, session);
}

function signFile(out: string, options: AppointOptions, session: Session): ExitCode {
  const { role, nodeId = role, until } = options;
  const keyFile = operatorKeyFile(options);
  const genesis = readGenesisFile(options.genesis);
  const operator = readMemberKey(keyFile);
  if (!genesis.table.operators.some((key) => equalBytes(key, operator.publicKey)))
    throw usageError(
      `${keyFile} is not the key of an operator in the genesis ${options.genesis}. An operator that was added later must omit --out.`,
    );
  const appointee = { nodeId, role, publicKey: keyOf(options), until };
  writeOutput(out, appointmentText(appointWith(operator, genesis, appointee)), {
    output: session.output,
    isPublic: true,
  });
  const end = new Date(until).toISOString();
  session.output.result({ file: out, node_id: nodeId, role, until: end }, () =>
    renderFields([
      ['appointment', out],
      ['of', `${nodeId}, ${role}`],
      ['until', end],
    ]),
  );
  return EXIT.done;
}

function keyOf({ publicKey, keyFile }: AppointOptions): Uint8Array {
  if (publicKey !== undefined && keyFile === undefined) return publicKey;
  if (keyFile !== undefined && publicKey === undefined) return readMemberKey(keyFile).publicKey;
  throw usageError('pass exactly one of --public-key and --key-file.');
}
