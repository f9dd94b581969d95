import { type Committee } from '@concordat/protocol';

/** The timeout of a request to a member. It allows for distant and overloaded members. */
const ANSWER_TIMEOUT_MS = 3_000;
/** How long the f slowest members may take after the others. A countermeasure should take at most one second. */
const SLOWEST_WAIT_MS = 300;

/**
 * Sends a request to each member, and returns the responses by node id. `ask` resolves with undefined if the member
 * does not respond, and never rejects. Up to f members cannot delay the result by more than SLOWEST_WAIT_MS.
 */
export async function askEach<T>(
  { table, n, f }: Pick<Committee, 'table' | 'n' | 'f'>,
  ask: (node: string, timeoutMs: number) => Promise<T | undefined>,
): Promise<ReadonlyMap<string, T>> {
  const answers = new Map<string, T | undefined>();
  let timer: NodeJS.Timeout | undefined;
  await new Promise<void>((resolve) => {
    for (const { nodeId: node } of table.members)
      void ask(node, ANSWER_TIMEOUT_MS).then((answer) => {
        answers.set(node, answer);
        if (answers.size === n) resolve();
        else if (answers.size === n - f) timer = setTimeout(resolve, SLOWEST_WAIT_MS);
      });
  });
  clearTimeout(timer);
  const entries = table.members.flatMap(({ nodeId }) => {
    const answer = answers.get(nodeId);
    return answer === undefined ? [] : [[nodeId, answer] as const];
  });
  return new Map(entries);
}
