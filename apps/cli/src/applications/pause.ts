import { EXIT, type ExitCode } from '@concordat/tooling';
import { type Session } from '../session';
import { type OfflineOptions, withWrite } from '../state/connection';
import { check } from '../state/user-input';
import { statusNote } from './app-text';

/** Runs `concordat app pause` or `concordat app resume`. */
export async function pauseOrResume(
  action: 'pause' | 'resume',
  name: string,
  options: OfflineOptions,
  session: Session,
): Promise<ExitCode> {
  check({ op: 'get_app', app: name });
  const { timeoutMs } = options;
  const { before, app } = await withWrite(
    options,
    session,
    async ({ apps }) => ({
      // A draft for --out records a single request.
      before: options.out === undefined ? await apps.get(name, { timeoutMs }) : undefined,
      app: await apps[action](name, { timeoutMs }),
    }),
    'operator',
  );
  const isPause = action === 'pause';
  const isRepeated = before?.status === app.status && (app.status === 'paused') === isPause;
  const text = isRepeated
    ? `Nothing changed: ${name} was ${isPause ? 'already' : 'not'} paused.`
    : `${isPause ? 'Paused' : 'Resumed'} ${name}.`;
  session.output.result(app, () => `${text}${statusNote(app)}`);
  return EXIT.done;
}
