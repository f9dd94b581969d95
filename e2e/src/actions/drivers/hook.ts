import type { Installation } from '../installation';
import { CommandDriver } from './command';
import { type Call, refusal, type Reply } from './driver';

interface Answer {
  readonly hookSpecificOutput?: { readonly permissionDecisionReason?: string };
}

/** Acts as a coding agent that asks `concordat hook`, calls the bank unless it is denied, and reports the result. */
export class HookDriver extends CommandDriver<string> {
  private uses = 0;

  async call(call: Call, installation: Installation): Promise<Reply> {
    const url = await this.serverFor(call, async (rules) => {
      const hook = this.start(call, installation, ['hook', '--rules', rules, '--port', '0']);
      return ((await hook.receive()) as { url: string }).url;
    });
    const { session, value, cents, bankUrl } = call;
    const use = {
      session_id: session,
      tool_use_id: `use-${++this.uses}`,
      tool_name: 'pay',
      tool_input: { value, cents },
    };
    const send = async (event: object): Promise<Answer> => {
      const body = JSON.stringify({ ...use, cwd: '/project', ...event });
      const response = await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
      return (await response.json()) as Answer;
    };
    const denial = (await send({ hook_event_name: 'PreToolUse' })).hookSpecificOutput?.permissionDecisionReason;
    if (denial !== undefined)
      return /ticket \d+ is done/.test(denial) ? { status: 'success', text: denial } : refusal(denial);
    const text = await (await fetch(bankUrl, { method: 'POST', body: value })).text();
    expect(await send({ hook_event_name: 'PostToolUse', tool_response: text })).toEqual({});
    return { status: 'success', text };
  }
}
