import { setTimeout as pause } from 'node:timers/promises';
import { messageOf, shortened } from '@concordat/tooling';
import { type Rule } from '../hook/rules';
import { fieldsOf, itemsOf, type Message, paramsLike, type Reply, resultOf } from './json-rpc';
import { type OwnRequests, RESPONSE_MS, UpstreamError } from './upstream';

const PAGES_MAX = 1000;
const LIST_LENGTH_MAX = 1000;

/** Describes an error reply to `tools/list`. Only its code is kept, because its message may quote the credentials. */
export function listFailure({ text }: Reply): UpstreamError {
  const code = Number(fieldsOf(JSON.parse(text))['code']);
  return new UpstreamError(`the MCP server responded to tools/list with error ${code}`, false, { isTransient: true });
}

export interface ToolCheckOptions {
  readonly rules: readonly Rule[];
  /** The tools that the user has named. No call passes until the server lists them all. */
  readonly requiredTools: readonly string[];
  readonly log: (message: string) => void;
}

/**
 * Compares the rules with the server's tools. A misspelt name would leave the real tool unprotected, and most hosts
 * hide standard error, so a warning is not enough.
 */
export class ToolCheck {
  hasPassed = false;
  readonly listedTools = new Set<string>();
  private running: Promise<string | undefined> | undefined;

  constructor(
    private readonly own: OwnRequests,
    private readonly options: ToolCheckOptions,
  ) {}

  /** Resolves with the reason to refuse all tool calls, if there is one. `origin` provides the protocol version. */
  run(origin: Message): Promise<string | undefined> {
    const late = (): Promise<never> =>
      pause(RESPONSE_MS, undefined, { ref: false }).then(() =>
        Promise.reject(new Error(`no response in ${RESPONSE_MS} ms`)),
      );
    return (this.running ??= Promise.race([this.list(origin), late()])
      .then(
        (tools) => this.compare(tools),
        (thrown: unknown) =>
          `the server's tools cannot be listed to check the protected names: ${messageOf(thrown)}. Repeat the call when that is resolved.`,
      )
      .then((problem) => {
        if (problem !== undefined) this.options.log(problem);
        this.running = undefined;
        this.hasPassed = problem === undefined || !this.isNeeded;
        return this.hasPassed ? undefined : problem;
      }));
  }

  /** False if a misspelt name can only get a call denied, because no rule lets calls pass after one that protects. */
  private get isNeeded(): boolean {
    const { rules, requiredTools } = this.options;
    const first = rules.findIndex(({ pass }) => pass === undefined);
    return requiredTools.length > 0 || (first >= 0 && rules.slice(first).some(({ pass }) => pass !== undefined));
  }

  /** Resolves with the name of each tool, and whether the tool declares itself read-only. */
  private async list(origin: Message): Promise<ReadonlyMap<string, boolean>> {
    const tools = new Map<string, boolean>();
    for (let page = 0, cursor: unknown; page === 0 || (Boolean(cursor) && page < PAGES_MAX); page++) {
      const reply = await this.own.request('tools/list', paramsLike(origin, { cursor }));
      if (reply.field === 'error') throw listFailure(reply);
      const result = resultOf(reply);
      for (const { name, annotations } of itemsOf(result['tools']).map(fieldsOf)) {
        tools.set(String(name), fieldsOf(annotations)['readOnlyHint'] === true);
        this.listedTools.add(String(name));
      }
      cursor = result['nextCursor'];
    }
    return tools;
  }

  private compare(tools: ReadonlyMap<string, boolean>): string | undefined {
    const { rules, requiredTools, log } = this.options;
    const names = [...tools.keys()];
    const listed = (some: readonly string[]): string => shortened(some.join(', '), LIST_LENGTH_MAX);
    const missing = requiredTools.filter((name) => !tools.has(name));
    if (missing.length > 0)
      return (
        `--require-approval names ${listed(missing)}, but the server has no such tool. All tool calls are refused ` +
        `until the user corrects the host's configuration. The server's tools are: ${listed(names)}.`
      );
    const writing = names.filter((name) => !tools.get(name));
    for (const [index, { pass, tool }] of rules.entries()) {
      if (pass !== undefined || names.some((name) => tool.test(name))) continue;
      const unmatched = `rule ${index + 1} matches none of the server's tools, which are: ${listed(names)}`;
      const mayBeMeant = rules
        .slice(index)
        .some((later) => later.pass && writing.some((name) => later.tool.test(name)));
      if (mayBeMeant)
        return `${unmatched}. A later rule lets tools pass that may write, so all tool calls are refused until the user corrects or removes this rule.`;
      log(`warning: ${unmatched}`);
    }
    const open = writing.filter((name) => rules.find(({ tool }) => tool.test(name))?.pass);
    if (open.length > 0) log(`warning: these tools need no approval, and are not marked as read-only: ${listed(open)}`);
    return undefined;
  }
}
