import { existsSync } from 'node:fs';
import { StateError } from '@concordat/client';
import { CertificateError, parseExactly } from '@concordat/client/verify';
import { roundedNumberProblem } from '@concordat/shared-state';
import { userKeyFile } from '@concordat/crypto';
import { cellText, EXIT, type ExitCode, readGenesisFile, usageError } from '@concordat/tooling';
import { type Session } from '../session';
import { KEY_SETTING } from '../state/client-key';
import { type StateOptions, withSwarm } from '../state/connection';
import { check, readSaved } from '../state/user-input';

/** The options of `concordat app call` and `query`. */
export interface InvokeOptions extends StateOptions {
  readonly from?: string;
  readonly idempotencyKey?: string;
}

interface Invocation {
  readonly kind: 'call' | 'query';
  readonly app: string;
  readonly name: string;
  readonly json: string | undefined;
}

/** A file may be larger than the largest input, because of its indentation and encoding. */
const FILE_BYTES_MAX = 1024 * 1024;
const NUMBER = /^-?[1-9]\d*$/;

async function inputOf(json: string | undefined, from: string | undefined): Promise<unknown> {
  if (json !== undefined && from !== undefined) throw usageError('pass the input or --from, not both.');
  const text = from === undefined ? (json ?? '{}') : await readSaved(from, FILE_BYTES_MAX);
  try {
    // Reject a repeated key, and name the place of a large integer.
    if (!NUMBER.test(text)) parseExactly(text);
  } catch (thrown) {
    if (!(thrown instanceof CertificateError)) throw thrown;
    const advice =
      from === undefined && !text.includes('"')
        ? ` A string needs quotes, as in '"text"'. If your shell removes quotes, use --from.`
        : '';
    throw usageError(`the input is invalid: ${cellText(thrown.message)}.${advice}`, { cause: thrown });
  }
  const rounded = roundedNumberProblem(text);
  if (rounded !== undefined) throw usageError(`the input ${rounded}.`);
  return JSON.parse(text.trim());
}

/** In a container or a CI job, each run may create its own default key, and is then another caller. */
function checkStoredKey(options: InvokeOptions, session: Session): void {
  if ((options.key ?? session.setting(KEY_SETTING)) !== undefined) return;
  const file = userKeyFile(session.env, readGenesisFile(options.genesis).table.signatureScheme);
  if (file === undefined || existsSync(file)) return;
  throw usageError(
    `--idempotency-key requires a stored signing key, because a run with a new key would execute the call again, and ${file} does not exist. Create a key once with \`concordat setup key FILE\`, keep it, and pass --key FILE.`,
  );
}

/** Runs `concordat app call` or `query`. The function's result is printed as JSON, with or without `--json`. */
export async function invoke(
  { kind, app, name, json }: Invocation,
  options: InvokeOptions,
  session: Session,
): Promise<ExitCode> {
  const input = await inputOf(json, options.from);
  const { timeoutMs, idempotencyKey } = options;
  check({ op: 'call_app', app, function: name, input: JSON.stringify(input) });
  if (idempotencyKey !== undefined) checkStoredKey(options, session);
  const result = await withSwarm(options, session, async (swarm) => {
    try {
      return await swarm
        .app(app)
        [kind](name, input, { timeoutMs, ...(idempotencyKey !== undefined && { idempotencyKey }) });
    } catch (thrown) {
      // The application chooses this message, so it must not look like advice from this command.
      if (thrown instanceof StateError && thrown.reason === 'app_threw' && !session.output.json)
        thrown.message = `${app}.${name} threw an error: ${thrown.message}`;
      throw thrown;
    }
  });
  session.surroundings.out(`${session.output.displayed(JSON.stringify(result))}\n`);
  return EXIT.done;
}
