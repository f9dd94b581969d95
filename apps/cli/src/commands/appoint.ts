import { writeFileSync } from 'node:fs';
import { GUARD_ROLES, type GuardRole, type SignedAppointment } from '@concordat/guards';
import { equalBytes, fromBase64Url } from '@concordat/protocol';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { genesisOption } from '../discovery/parts';
import { EXIT, messageOf, systemCode, usageError, type ExitCode } from '../errors';
import { readGenesisFile } from '../genesis-file';
import { subjectToken } from '../options';
import { type Session } from '../session';
import { appointmentText, appointWith } from '../swarm/guard-papers';
import { readMemberKey } from '../swarm/member-keys';
import { renderFields } from '../table';

interface AppointOptions {
  readonly role: GuardRole;
  readonly nodeId?: string;
  readonly publicKey?: Uint8Array;
  readonly keyFile?: string;
  readonly until: number;
  readonly operatorKey: string;
  readonly genesis: string;
  readonly out: string;
}

/** `concordat appoint`: an operator signs that a key speaks as a guard of the swarm. `up` does so by itself for a local one. */
export function registerAppoint(program: Command, session: Session): void {
  program
    .command('appoint')
    .description("appoint a guard: signs with an operator's key that another key speaks as one")
    .addOption(new Option('--role <role>', 'what it is').choices(GUARD_ROLES).makeOptionMandatory())
    .option('--node-id <id>', 'its name (default: its role)', subjectToken)
    .option('--public-key <key>', 'its public key, as `concordat key` prints it', publicKeyArgument)
    .option('--key-file <file>', 'its private key, where that lies here')
    .requiredOption('--until <date>', 'when the appointment ends, such as 2031-12-31', dateArgument)
    .requiredOption('--operator-key <file>', "the operator's private key")
    .addOption(genesisOption('genesis of the swarm: an appointment is for this one only'))
    .requiredOption('--out <file>', 'where to write it')
    .action(session.action((options: AppointOptions) => makeAppointment(options, session)));
}

function makeAppointment(options: AppointOptions, session: Session): ExitCode {
  const { role, nodeId = role, until, out } = options;
  if (until <= Date.now()) throw usageError('--until is over already.');
  const genesis = readGenesisFile(options.genesis);
  const operator = readMemberKey(options.operatorKey);
  if (!genesis.table.operators.some((key) => equalBytes(key, operator.publicKey)))
    throw usageError(`${options.operatorKey} is the key of no operator that the genesis ${options.genesis} names.`);
  const appointee = { nodeId, role, publicKey: keyOf(options), until };
  write(out, appointWith(operator, genesis, appointee));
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
  throw usageError('give either --public-key or --key-file, one of the two.');
}

function write(file: string, appointment: SignedAppointment): void {
  try {
    writeFileSync(file, appointmentText(appointment));
  } catch (thrown) {
    const why = systemCode(thrown) ?? messageOf(thrown);
    throw usageError(`the appointment cannot be written to ${file} (${why}).`, { cause: thrown });
  }
}

function publicKeyArgument(text: string): Uint8Array {
  try {
    return fromBase64Url(text);
  } catch {
    throw new InvalidArgumentError('The public key must be base64url.');
  }
}

function dateArgument(text: string): number {
  const ms = /^\d{4}-\d{2}-\d{2}/.test(text) ? Date.parse(text) : NaN;
  if (Number.isNaN(ms)) throw new InvalidArgumentError('It must be a date such as 2031-12-31.');
  return ms;
}
