import type { AnswerOf, CallArguments, CallName } from '@concordat/api';
import { NotSentError } from '@concordat/client';
import { AccessRefusals, isAccessRefusal, wasNotTaken } from '@concordat/client/internal';
import { CliError, EXIT, HttpApi, type HttpCallOptions } from '@concordat/tooling';

/** Every member failed, and none of them has executed the request. */
export class NoMemberError extends CliError {
  constructor(
    main: CliError,
    readonly failures: readonly CliError[],
  ) {
    const others = failures.filter((each) => each !== main);
    const reasons = [
      ...new Set(others.map(({ code, cause }) => (cause instanceof NotSentError ? cause.message : code))),
    ].join('; ');
    const message = `${main.message.replace(/\.$/, '')}. The other members failed too (${reasons}).`;
    super(main.exitCode, main.code, message, { cause: main.cause });
  }
}

/** Returns true if another member may succeed, and cannot execute the request a second time. */
function allowsAnother({ code, exitCode, cause }: CliError): boolean {
  if (code === 'UNKNOWN_OUTCOME') return false;
  return exitCode === EXIT.unreachable || isAccessRefusal(cause) || wasNotTaken(cause);
}

/** Calls the members of a context in turn, and stays with the one that responds. */
export class FailoverApi extends HttpApi {
  constructor(
    private members: readonly HttpApi[],
    private readonly context: {
      /** The URLs in the context's order, which starts with the user's own member. */
      readonly urls: readonly string[];
      readonly tokenServers: readonly string[];
      readonly onResponse: (url: string) => void;
    },
  ) {
    super(members[0]?.server ?? '');
  }

  override async call<N extends CallName>(name: N, ...rest: CallArguments<N, HttpCallOptions>): Promise<AnswerOf<N>> {
    const failures = new Map<string, CliError>();
    const refusals = new AccessRefusals(this.members.length, this.context.tokenServers);
    for (const member of this.members) {
      try {
        const answer = await member.call(name, ...rest);
        this.members = [member, ...this.members.filter((other) => other !== member)];
        this.server = member.server;
        this.context.onResponse(member.server);
        return answer;
      } catch (thrown) {
        if (!(thrown instanceof CliError) || !allowsAnother(thrown)) throw thrown;
        failures.set(member.server, thrown);
        if (isAccessRefusal(thrown.cause)) refusals.add(member.server, thrown.cause);
        if (refusals.isSettled) break;
      }
    }
    const ordered = this.context.urls.flatMap((url) => failures.get(url) ?? []);
    throw new NoMemberError(mainFailure(ordered, refusals.cause()?.code), ordered);
  }
}

/** Prefers a confirmed refusal, then a member's reason such as a lost quorum, and then a failed connection. */
function mainFailure(failures: readonly CliError[], refusal: string | undefined): CliError {
  const rank = ({ code, exitCode, cause }: CliError): number => {
    if (isAccessRefusal(cause)) return code === refusal ? 0 : 3;
    return exitCode === EXIT.unreachable ? 2 : 1;
  };
  return failures.reduce((best, each) => (rank(each) < rank(best) ? each : best));
}
