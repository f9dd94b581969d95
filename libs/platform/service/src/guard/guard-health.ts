import { type AnswerOf } from '@concordat/api';
import { type NatsBus } from '@concordat/nats';
import { type Handlers } from '../api/handlers';

/** The health response of a guard. */
export type ServiceHealth = AnswerOf<'get_guard_health'>;

/** Returns the handler of a guard's health route. */
export const healthHandler = (health: () => ServiceHealth): Handlers<'get_guard_health'> => ({
  get_guard_health: (_, { http }) => {
    const answer = health();
    if (answer.status !== 'healthy') http?.reply.status(503);
    return answer;
  },
});

/**
 * Wraps a guard's health handler. While a reconnect fails or the broker rejects a required subscription, the handler
 * reports the status `deaf` (not receiving messages) and the reason.
 */
export function withBrokerProblem<H extends object>(
  handlers: H,
  bus: Pick<NatsBus, 'subscriptions' | 'reconnectFailures'>,
): H {
  const { get_guard_health: own } = handlers as Partial<Handlers<'get_guard_health'>>;
  if (own === undefined) return handlers;
  const checked: Handlers<'get_guard_health'> = {
    get_guard_health: async (request, call) => {
      const health = await own(request, call);
      const problem = bus.reconnectFailures().join('; ') || bus.subscriptions.problem();
      if (problem === undefined) return health;
      call.http?.reply.status(503);
      return { ...health, status: health.status === 'healthy' ? 'deaf' : health.status, broker_problem: problem };
    },
  };
  return { ...handlers, ...checked };
}
