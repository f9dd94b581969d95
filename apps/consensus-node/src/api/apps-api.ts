import { type AnswerOf } from '@concordat/api';
import { JsonText } from '@concordat/protocol';
import { type Handlers } from '@concordat/service';
import { type AtRevision, type Outcomes } from '@concordat/shared-state';
import { type SharedStatePort } from '../member/member-port';
import { checkNamesMember, idempotencyKeyOf } from './idempotency-key';
import { readerOf } from './scoped-reads';
import { type StateApi } from './state-api';
import { requireProtocol } from './state-refusals';

/** The output is embedded without parsing, because it may be nested too deeply to be serialized again. */
const withJsonOutput = ({ revision, output }: AtRevision & Outcomes['call_app']): AnswerOf<'call_app'> => ({
  revision,
  output: new JsonText(output),
});

/** Returns `state`. Throws an ApiError if the swarm's protocol has no applications. */
export function forApps(member: SharedStatePort, state: StateApi): StateApi {
  requireProtocol(member, 'applications', 'applications');
  return state;
}

/** Returns the handlers of the operations on applications, for callers that have no signing key (Spec §19.2). */
export function appHandlers(
  member: SharedStatePort,
  state: StateApi,
): Handlers<'call_app' | 'query_app' | 'get_app' | 'list_apps'> {
  const supported = (): StateApi => forApps(member, state);
  return {
    async call_app(request, call) {
      const key = idempotencyKeyOf(request.idempotency_key, call);
      if (key !== undefined) {
        requireProtocol(member, 'idempotencyKeys', 'idempotency keys');
        if (member.shared.view.clients.rules.owners_by_party === true) checkNamesMember(call);
      }
      return withJsonOutput(await supported().order('call_app', { ...request, idempotency_key: key }));
    },
    query_app: async (request, call) => withJsonOutput(await supported().read('query_app', request, readerOf(call))),
    get_app: (request, call) => supported().read('get_app', request, readerOf(call)),
    list_apps: (request, call) => supported().read('list_apps', request, readerOf(call)),
  };
}
