import type { AppEvent } from './reach';

export interface Task {
  readonly id: number;
  readonly title: string;
  readonly claim_ms: number;
  readonly state: 'open' | 'claimed' | 'submitted' | 'accepted';
  readonly agent?: string;
  readonly until?: number;
  readonly work?: string;
  readonly reviewer?: string;
}

/** Every call of a schedule has all fields, and uses some. */
export interface BoardInput extends Pick<Task, 'id' | 'title' | 'claim_ms'> {
  readonly work: string;
  readonly accept: boolean;
}

/** What a call or query must do. A write of undefined deletes the key. */
export interface Prediction {
  readonly output?: unknown;
  readonly writes?: Readonly<Record<string, Task | number | undefined>>;
  /** The keys that are deleted one revision before the writes. */
  readonly deletedBefore?: readonly string[];
  readonly error?: string;
  readonly message?: string;
  readonly event?: AppEvent | undefined;
}

export interface BoardCall {
  readonly name: string;
  readonly input: BoardInput;
  readonly caller: string;
  readonly time: number;
}

export type BoardData = ReadonlyMap<string, Task | number>;

const PAGE = 10;

const thrown = (message: string, event?: AppEvent): Prediction => ({ error: 'APP_ERROR', message, event });
const saved = (task: Task, event?: AppEvent): Prediction => ({
  output: task,
  writes: { [`task/${task.id}`]: task },
  event,
});

/** Returns the entries in the order of their keys. */
export const sortedEntries = (data: BoardData): [string, Task | number][] =>
  [...data].sort(([one], [other]) => (one < other ? -1 : 1));

/** The reference model of the task board. It uses neither the sandbox nor the application's code. */
export function predict(data: BoardData, call: BoardCall): Prediction {
  const { input } = call;
  const task = data.get(`task/${input.id}`) as Task | undefined;
  switch (call.name) {
    case 'task':
      return { output: task ?? null, event: task && 'queried' };
    case 'tasks':
      return {
        output: sortedEntries(data)
          .flatMap(([key, value]) => (key === 'last' ? [] : value))
          .slice(0, PAGE),
      };
    case 'overflow':
      return { error: 'APP_LIMIT', event: 'limit_after_write' };
    case 'post': {
      const id = Number(data.get('last') ?? 0) + 1;
      const { output, writes } = saved({ id, title: input.title, claim_ms: input.claim_ms, state: 'open' });
      return { output, writes: { last: id, ...writes } };
    }
    default:
      return task === undefined ? thrown(`task ${input.id} does not exist`) : transition(task, call);
  }
}

function transition(task: Task, { name, input, caller, time }: BoardCall): Prediction {
  const { id, state, agent, until = 0 } = task;
  const wrongState = `task ${id} is ${state}`;
  const claimed: Task = { ...task, state: 'claimed', agent: caller, until: time + task.claim_ms };
  if (name === 'submit' && (state !== 'claimed' || agent !== caller)) return thrown(`no claim on task ${id}`);
  switch (`${name} ${state}`) {
    case 'claim open':
      return saved(claimed);
    case 'claim claimed':
      return time < until ? thrown(wrongState, 'claim_lost') : saved(claimed, 'lapsed_claim_taken');
    case 'submit claimed':
      if (time >= until) return thrown('has lapsed', 'submitted_late');
      return saved({ ...task, state: 'submitted', work: input.work });
    case 'review submitted':
      if (agent === caller) return thrown('its own work', 'own_review');
      if (input.accept) return saved({ ...task, state: 'accepted', reviewer: caller }, 'work_accepted');
      return saved({ ...task, state: 'open', reviewer: caller }, 'work_rejected');
    case 'discard open':
      return { output: null, writes: { [`task/${id}`]: undefined }, event: 'discarded' };
    default:
      return thrown(wrongState, name === 'discard' ? 'threw_after_write' : undefined);
  }
}
