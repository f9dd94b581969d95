import { type DestinationStream, destination as fileDescriptor, type Logger, pino, stdTimeFunctions } from 'pino';
import { censor, CENSORED } from './censor';
import { prettyStream } from './pretty';

/** The log levels, from most verbose to silent. */
export const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] as const;
type LogLevel = (typeof LOG_LEVELS)[number];

export interface LoggerOptions {
  /** The program's name, included in every line. */
  readonly name: string;
  /** Fields to include in every line, such as swarm and node. */
  readonly fields?: Readonly<Record<string, string | number>>;
  /** The environment from which LOG_LEVEL is read. Without it, the level is info. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Writes human-readable lines instead of JSON. */
  readonly pretty?: boolean;
  /** Default: standard output, written synchronously so that the last line before an exit is not lost. */
  readonly destination?: DestinationStream;
}

type BindingsTaker<Result> = (this: Logger, bindings: object, options?: object) => Result;

function levelOf(env: Readonly<Record<string, string | undefined>>): LogLevel {
  const text = env['LOG_LEVEL'] ?? '';
  if (text === '') return 'info';
  const level = LOG_LEVELS.find((known) => known === text.toLowerCase());
  if (level === undefined) throw new RangeError(`LOG_LEVEL must be one of ${LOG_LEVELS.join(', ')}, not '${text}'`);
  return level;
}

/**
 * Overrides `child` and `setBindings` so that they censor secrets in their fields. This is needed because pino does not
 * pass those fields to any formatter. Child loggers inherit the overridden methods.
 */
function censorBindings(logger: Logger): Logger {
  const { child, setBindings } = logger as unknown as {
    child: BindingsTaker<Logger>;
    setBindings: BindingsTaker<undefined>;
  };
  return Object.assign(logger, {
    child(this: Logger, bindings: object, options?: object) {
      return child.call(this, censor(bindings) as object, options);
    },
    setBindings(this: Logger, bindings: object) {
      setBindings.call(this, censor(bindings) as object);
    },
  });
}

/**
 * Creates a pino logger that writes JSON lines and censors secrets (see `censor`). Censoring covers logged fields at
 * any depth, and objects that are formatted into the message. It does not cover a secret in the message text itself.
 * Throws a RangeError if LOG_LEVEL is invalid.
 */
export function createLogger(options: LoggerOptions): Logger {
  const { name, fields = {}, env = {}, pretty = false, destination = fileDescriptor({ fd: 1, sync: true }) } = options;
  const logger = pino(
    {
      name,
      level: levelOf(env),
      base: { pid: process.pid, ...(censor(fields) as object) },
      timestamp: stdTimeFunctions.isoTime,
      formatters: {
        level: (level) => ({ level }),
        log: (entry) => censor(entry) as Record<string, unknown>,
      },
      hooks: {
        logMethod(args, method) {
          const [first, ...rest] = args as [string, ...string[]];
          method.apply(this, [first, ...rest.map((argument) => censor(argument) as string)]);
        },
      },
      // Disable pino's error serializer. `censor` has already converted errors to plain objects, and pino would
      // otherwise serialize those objects a second time.
      serializers: { err: (fields: unknown) => fields },
      // Requests and responses are serialized after the formatters run, so they need separate redaction.
      redact: {
        paths: ['req.headers.authorization', 'req.headers.cookie', 'res.headers["set-cookie"]'],
        censor: CENSORED,
      },
    },
    pretty ? prettyStream(destination) : destination,
  );
  return censorBindings(logger);
}
