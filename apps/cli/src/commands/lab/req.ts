import {
  BusConnectError,
  type BusReply,
  BusRequestError,
  connectBus,
  InvalidSubjectError,
  moveToReadyMember,
  type NatsBus,
  PayloadTooLargeError,
} from '@concordat/nats';
import { CliError, EXIT, messageOf, usageError, type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { brokerOf } from '../../discovery/broker';
import { brokerOptions, type BrokerOptions } from '../../arguments/broker-options';
import { timeoutOption } from '../../arguments/time-option';
import { type Session } from '../../session';

interface ReqOptions extends BrokerOptions {
  readonly timeoutMs: number;
}

/**
 * Registers `concordat lab req SUBJECT JSON`, which sends a raw NATS request. Exits with 1 on a service error, and with
 * 3 if there is no response.
 */
export function registerReq(program: Command, session: Session): void {
  brokerOptions(program.command('req'))
    .description('Send a raw NATS request and print the reply, like `nats req`.')
    .argument('<subject>', 'NATS subject, such as bft.local.api.cluster.status')
    .argument('[json]', 'payload, sent unchanged', '')
    .addOption(timeoutOption('maximum time to wait for the reply', 1, 3_600_000, 10_000))
    .action(
      session.action((subject: string, payload: string, options: ReqOptions) =>
        request(subject, payload, options, session),
      ),
    );
}

async function request(subject: string, payload: string, options: ReqOptions, session: Session): Promise<ExitCode> {
  const broker = await brokerOf(options, session);
  try {
    const bus = await connectBus({ ...broker, name: 'concordat-cli' });
    try {
      const reply = await ask(bus, subject, new TextEncoder().encode(payload), options.timeoutMs);
      session.surroundings.out(`${session.output.displayed(new TextDecoder().decode(reply.bytes))}\n`);
      if (reply.error === undefined) return EXIT.done;
      throw new CliError(
        EXIT.no,
        `SERVICE_ERROR_${reply.error.status}`,
        `${subject} returned ${reply.error.status}: ${reply.error.message}`,
      );
    } finally {
      await bus.close();
    }
  } catch (thrown) {
    throw explained(thrown);
  }
}

/**
 * Sends a request. If the current NATS server reaches no member, retries once through another NATS server. The retry is
 * safe, because "no responders" means that the first request was not delivered.
 */
async function ask(bus: NatsBus, subject: string, payload: Uint8Array, timeoutMs: number): Promise<BusReply> {
  try {
    return await bus.request(subject, payload, { timeoutMs });
  } catch (thrown) {
    const swarm = /^bft\.([\w-]{1,63})\.api\./.exec(subject)?.[1];
    const isUndelivered = thrown instanceof BusRequestError && thrown.code === 'no_responders';
    if (!isUndelivered || swarm === undefined || !(await moveToReadyMember(bus, swarm))) throw thrown;
    return bus.request(subject, payload, { timeoutMs });
  }
}

function explained(thrown: unknown): CliError {
  if (thrown instanceof CliError) return thrown;
  const message = messageOf(thrown);
  if (thrown instanceof BusConnectError)
    return new CliError(EXIT.unreachable, 'UNREACHABLE', message, { cause: thrown });
  if (thrown instanceof BusRequestError) {
    const code = thrown.code.toUpperCase() as Uppercase<typeof thrown.code>;
    return new CliError(EXIT.unreachable, code, message, { cause: thrown });
  }
  if (thrown instanceof InvalidSubjectError || thrown instanceof PayloadTooLargeError)
    return usageError(message, { cause: thrown });
  // All errors of a connection or a request have one of the types above, so any other error comes from a malformed
  // NATS_URL.
  return usageError(`NATS_URL: ${message}`, { cause: thrown });
}
