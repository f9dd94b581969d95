import { type AnswerOf } from '@concordat/api';
import { JsonText } from '@concordat/protocol';
import { type Handlers } from '@concordat/service';
import { type AtRevision, type Outcomes } from '@concordat/shared-state';
import { type SharedStatePort } from '../member/member-port';
import { checkNamesMember, idempotencyKeyOf } from './idempotency-key';
import { readerOf } from './scoped-reads';
import { type StateApi } from './state-api';

/** The output is embedded without parsing, because it may be nested too deeply to be serialized again. */
const withJsonOutput = ({ revision, output }: AtRevision & Outcomes['call_app']): AnswerOf<'call_app'> => ({
  revision,
  output: new JsonText(output),
});

/** Returns the handlers of the operations on applications, for callers that have no signing key (Spec §19.2). */
export function appHandlers(
  member: SharedStatePort,
  state: StateApi,
): Handlers<'call_app' | 'query_app' | 'get_app' | 'list_apps'> {
  return {
    async call_app(request, call) {
      const key = idempotencyKeyOf(request.idempotency_key, call);
      if (key !== undefined && member.shared.view.clients.rules.owners_by_party === true) checkNamesMember(call);
      return withJsonOutput(await state.order('call_app', { ...request, idempotency_key: key }));
    },
    query_app: async (request, call) => withJsonOutput(await state.read('query_app', request, readerOf(call))),
    get_app: (request, call) => state.read('get_app', request, readerOf(call)),
    list_apps: (request, call) => state.read('list_apps', request, readerOf(call)),
  };
}
