import { type AnswerOf } from '@concordat/api';
import { JsonText } from '@concordat/protocol';
import { type Handlers } from '@concordat/service';
import { type AtRevision, type Outcomes } from '@concordat/shared-state';
import { type MemberPort } from '../member/member-port';
import { readerOf } from './scoped-reads';
import { type StateApi } from './state-api';
import { checkProtocol4 } from './state-refusals';

/** The output is embedded without parsing, because it may be nested too deeply to be serialized again. */
const withJsonOutput = ({ revision, output }: AtRevision & Outcomes['call_app']): AnswerOf<'call_app'> => ({
  revision,
  output: new JsonText(output),
});

/** Returns the handlers of the operations on applications, for callers that have no signing key (Spec §19.2). */
export function appHandlers(
  member: Pick<MemberPort, 'committee'>,
  state: StateApi,
): Handlers<'call_app' | 'query_app' | 'get_app' | 'list_apps'> {
  const supported = (): StateApi => {
    checkProtocol4(member, 'applications');
    return state;
  };
  return {
    call_app: async (request) => withJsonOutput(await supported().order('call_app', request)),
    query_app: async (request, call) => withJsonOutput(await supported().read('query_app', request, readerOf(call))),
    get_app: (request, call) => supported().read('get_app', request, readerOf(call)),
    list_apps: (request, call) => supported().read('list_apps', request, readerOf(call)),
  };
}
