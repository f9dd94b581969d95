import { spawn, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import { z } from 'zod';
import { type LocalSwarm } from '../local-swarm';
import { type Reaper } from '../processes/reaper';

const name = z.string();

const livePageRequest = z.union([
  z.strictObject({ look: z.literal(true) }),
  z.strictObject({ kill: name }),
  z.strictObject({ start: name }),
  z.strictObject({ attack: name }),
  z.strictObject({ calm: z.literal(true) }),
]);
/** A request from the live page. */
export type LivePageRequest = z.output<typeof livePageRequest>;

/** The state of the local processes, as sent to the live page. */
export interface LocalState {
  readonly members: readonly { readonly node_id: string; readonly runs: boolean }[];
  readonly attacks: readonly { readonly kind: string; readonly what: string }[];
  /** The most recent attack and its output lines. */
  readonly attack: { readonly kind: string; readonly running: boolean; readonly said: readonly string[] } | null;
}

const OUTPUT_LINES_MAX = 60;
const OUTPUT_CHARACTERS_MAX = 400;

/** The options of the handler for live page requests. */
export interface LivePageHandlerOptions {
  readonly swarm: Pick<LocalSwarm, 'members'>;
  /** The attacks that the page offers, by kind. */
  readonly attacks: Readonly<Record<string, { readonly description: string }>>;
  /** Runs `concordat lab attack KIND` against this swarm. */
  readonly startAttack: (kind: string) => ChildProcess;
  readonly reaper: Pick<Reaper, 'watch' | 'forget'>;
  /** Called for each executed request, so that it can be shown in the terminal. */
  readonly onOrder: (order: LivePageRequest) => void;
}

/** Returns a function that runs `concordat lab attack` as a child process. */
export const attackFrom =
  (cliMain: string, folder: string, env: NodeJS.ProcessEnv) =>
  (kind: string): ChildProcess =>
    spawn(process.execPath, [cliMain, 'attack', kind, '--data', folder], { env, stdio: ['ignore', 'pipe', 'pipe'] });

/** Handles requests from the live page of a local swarm: kills members, restarts them, and runs attacks. */
export class LivePageHandler {
  private attack: { readonly kind: string; readonly child: ChildProcess; running: boolean; said: string[] } | undefined;

  constructor(private readonly options: LivePageHandlerOptions) {}

  /** Returns the request that `value` contains, or undefined if it is no valid request from the live page. */
  parse(value: unknown): LivePageRequest | undefined {
    const { data: order } = livePageRequest.safeParse(value);
    return order !== undefined && 'attack' in order && !Object.hasOwn(this.options.attacks, order.attack)
      ? undefined
      : order;
  }

  /** Executes a request. Resolves with the resulting state, or with an error if the request was rejected. */
  async handle(order: LivePageRequest): Promise<LocalState | { readonly error: string }> {
    const refusal = 'look' in order ? undefined : await this.act(order);
    return refusal === undefined ? this.state() : { error: refusal };
  }

  /** Stops the running attack, if there is one. */
  stop(): void {
    if (this.attack?.running === true) this.attack.child.kill('SIGINT');
  }

  private async act(order: Exclude<LivePageRequest, { look: true }>): Promise<string | undefined> {
    if ('calm' in order) {
      this.stop();
      return undefined;
    }
    if ('attack' in order) return this.begin(order);
    const wanted = 'kill' in order ? order.kill : order.start;
    const member = this.options.swarm.members.find(({ nodeId }) => nodeId === wanted)?.process;
    if (member === undefined) return `this swarm has no member ${wanted}`;
    this.options.onOrder(order);
    if ('kill' in order) await member.crash();
    else if (member.pid === undefined) await member.restart({});
    return undefined;
  }

  private begin(order: { readonly attack: string }): string | undefined {
    if (this.attack?.running === true) return `the attack "${this.attack.kind}" is still running`;
    this.options.onOrder(order);
    const { reaper, startAttack } = this.options;
    const child = startAttack(order.attack);
    const attack = { kind: order.attack, child, running: true, said: [] as string[] };
    const { pid } = child;
    if (pid !== undefined) reaper.watch(pid);
    for (const stream of [child.stderr, child.stdout]) {
      if (stream === null) continue;
      createInterface({ input: stream }).on('line', (line) => {
        if (attack.said.length < OUTPUT_LINES_MAX) attack.said.push(line.slice(0, OUTPUT_CHARACTERS_MAX));
      });
    }
    const end = (): void => {
      attack.running = false;
      if (pid !== undefined) reaper.forget(pid);
    };
    child.once('exit', end);
    // A process that fails to start emits `error` but no `exit`.
    child.once('error', (error) => {
      attack.said.push(error.message);
      end();
    });
    this.attack = attack;
    return undefined;
  }

  private state(): LocalState {
    const { attack } = this;
    return {
      members: this.options.swarm.members.map(({ nodeId, process }) => ({
        node_id: nodeId,
        runs: process.pid !== undefined,
      })),
      attacks: Object.entries(this.options.attacks).map(([kind, { description }]) => ({ kind, what: description })),
      attack: attack === undefined ? null : { kind: attack.kind, running: attack.running, said: attack.said },
    };
  }
}
