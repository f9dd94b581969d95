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
  const app = await withWrite(options, session, ({ apps }) => apps[action](name, { timeoutMs }), 'operator');
  session.output.result(app, () => `${action === 'pause' ? 'Paused' : 'Resumed'} ${name}.${statusNote(app)}`);
  return EXIT.done;
}
