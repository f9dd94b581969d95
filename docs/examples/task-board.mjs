// A task board. An agent claims a task and submits its work, and another agent accepts or rejects that work.
//
// Give each call an idempotency key. Without one, a repeated post adds a second task, and a repeated claim fails:
//   concordat app call board post '{"title":"Review PR 17"}' --idempotency-key post-pr-17
//   await board.calls.claim({ id: 1 }, { idempotencyKey: crypto.randomUUID() });

function demand(condition, message) {
  if (!condition) throw new Error(message);
}

function load(id, { store, caller }) {
  demand(caller !== null, 'sign the call with a client key');
  const task = store.get(`task/${id}`);
  demand(task !== undefined, `task ${id} does not exist`);
  return task;
}

function save(task, { store }) {
  store.put(`task/${task.id}`, task);
  return task;
}

export const calls = {
  post({ title, claim_ms = 60_000 }, context) {
    demand(typeof title === 'string' && title.length <= 200, 'title must be a text of at most 200 characters');
    demand(Number.isSafeInteger(claim_ms) && claim_ms > 0, 'claim_ms must be a positive integer');
    const id = (context.store.get('last') ?? 0) + 1;
    context.store.put('last', id);
    return save({ id, title, claim_ms, state: 'open' }, context);
  },

  claim({ id }, context) {
    const task = load(id, context);
    const hasLapsed = task.state === 'claimed' && context.time >= task.until;
    demand(task.state === 'open' || hasLapsed, `task ${id} is ${task.state}`);
    return save({ ...task, state: 'claimed', agent: context.caller, until: context.time + task.claim_ms }, context);
  },

  submit({ id, work }, context) {
    const task = load(id, context);
    demand(typeof work === 'string' && work.length <= 500, 'work must be a text of at most 500 characters');
    demand(task.state === 'claimed' && task.agent === context.caller, `you have no claim on task ${id}`);
    demand(context.time < task.until, `your claim on task ${id} has lapsed`);
    return save({ ...task, state: 'submitted', work }, context);
  },

  review({ id, accept }, context) {
    const task = load(id, context);
    demand(typeof accept === 'boolean', 'accept must be true or false');
    demand(task.state === 'submitted', `task ${id} is ${task.state}`);
    demand(task.agent !== context.caller, 'an agent cannot review its own work');
    return save({ ...task, state: accept ? 'accepted' : 'open', reviewer: context.caller }, context);
  },
};

export const queries = {
  task: ({ id }, { store }) => store.get(`task/${id}`) ?? null,
  /** Returns one page of tasks. `after` is the id of the previous page's last task. */
  tasks: ({ after = '' }, { store }) =>
    store.list('task/', { after: `task/${after}`, limit: 10 }).map(({ value }) => value),
};
