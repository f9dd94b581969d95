import type { Installation } from '../installation';
import { CommandDriver } from './command';
import { type Call, refusal, type Reply } from './driver';

/** Runs curl under `concordat ticket run`. The command has no default key, so the value serves as one. */
export class TicketRunDriver extends CommandDriver {
  async call(call: Call, installation: Installation): Promise<Reply> {
    const { kind, value, key = value, cost, repeats, bankUrl } = call;
    const options = [...(repeats ? [] : ['--once', key]), ...(cost === undefined ? [] : ['--cost-max', String(cost)])];
    if (call.again) options.push('--again');
    const curl = ['--', 'curl', '--silent', '--data', value, bankUrl];
    const run = this.start(call, installation, ['ticket', 'run', '--kind', kind, ...options], curl);
    const output = await run.line();
    if ((await run.exitCode) === 0) return { status: 'success', text: output ?? '' };
    const last = JSON.parse(run.log.trim().split('\n').at(-1)!) as { error?: { code: string; message: string } };
    return refusal(last.error?.message ?? run.log, last.error?.code);
  }
}
