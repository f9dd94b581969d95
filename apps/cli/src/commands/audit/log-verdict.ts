import { type DecisionRefusal } from '@concordat/client/verify';
import { EXIT, type ExitCode } from '@concordat/tooling';
import { type CheckedLog, describeLog } from '../../log/check-log';
import { type Session } from '../../session';

/** Prints the verdict on a log, and returns the exit code for it. */
export function printVerdict(verdict: CheckedLog | DecisionRefusal, session: Session): ExitCode {
  session.output.result(verdict, () =>
    verdict.holds ? describeLog(verdict) : `The log is invalid: ${verdict.reason}.`,
  );
  return verdict.holds ? EXIT.done : EXIT.no;
}
