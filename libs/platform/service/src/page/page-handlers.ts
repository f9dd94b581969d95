import { ApiError, OPERATIONS, type ServedBy } from '@concordat/api';
import { keyName } from '@concordat/shared-state/display-names';
import { genesisToJson } from '@concordat/protocol';
import { type Handlers, type HttpRequest } from '../api/handlers';
import { parsed } from '../parsed';
import { PageAnswers } from './page-answers';
import { pageChanges } from './page-changes';
import { pageLogProof, searchPageLog } from './page-log';
import { pageClient, pageClients } from './page-clients';
import { type PageSource } from './page-source';
import { pageApp, pageState } from './page-state';
import { pageTicket, pageTickets, passVoteOn } from './page-tickets';

const LOOPBACK = /^(::ffff:)?127\.|^::1$/;
/** Only literal local names match, so that a foreign name that resolves to this machine (DNS rebinding) is rejected. */
const LOCAL_HOST = /^(127\.0\.0\.1|localhost|\[::1\])(:\d{1,5})?$/;

/**
 * Throws an ApiError unless the request comes from the live page that this server served to this machine. Browsers set
 * the `Origin` of a POST, and a website cannot forge it.
 */
function refuseForeign(request: HttpRequest | undefined): void {
  const { host = '', origin } = request?.headers ?? {};
  const isHere = LOOPBACK.test(request?.ip ?? '') && LOCAL_HOST.test(host);
  if (isHere && origin === `http://${host}`) return;
  throw new ApiError(
    403,
    'FOREIGN_PAGE',
    'this request is accepted only from the live page of this server, opened on this machine',
  );
}

/** Returns the handlers for the live page's data and for the controls of a local swarm. */
export function pageHandlers(source: PageSource): Handlers<ServedBy<'page'>> {
  const answers = new PageAnswers(source);
  return {
    get_page: () => answers.all(),
    get_page_trust: async ({ after }) => ({
      genesis: genesisToJson(source.genesis),
      epochs: await source.ask('cluster.epochs', { after }),
    }),
    get_page_proposal: (request) => answers.ofMembers('get_proposal', request),
    explain_page_proposal: (request) => answers.ofMembers('explain_proposal', request),
    get_page_state: (request) => answers.withNames(pageState(answers, request)),
    get_page_key: ({ key }) => answers.ofMembers('get_key', { key, read: 'any' }),
    get_page_clients: (request) => pageClients(answers, request),
    get_page_client: ({ client }) => pageClient(answers, client),
    get_page_apps: () => answers.ofMembers('list_apps', { read: 'any' }),
    get_page_app: (request) => answers.withNames(pageApp(answers, request)),
    get_page_tickets: (request) => answers.withNames(pageTickets(answers, request)),
    get_page_ticket: ({ ticket }) => answers.withNames(pageTicket(answers, ticket)),
    get_page_arguments: (request) => answers.ofMembers('get_arguments', request),
    get_page_changes: (request) => answers.withNames(pageChanges(answers, request), keyName),
    search_page_log: (request) => answers.withNames(searchPageLog(source.ask, request)),
    get_page_log_proof: (request) => answers.withNames(pageLogProof(source.ask, answers, request)),
    get_page_evidence: (request) => answers.ofMembers('get_evidence', request),
    submit_page_vote: ({ envelope }) => passVoteOn(answers, source.genesis, envelope),
    press_page_button: (_, { document, http }) => {
      const { control } = source;
      if (control === undefined)
        throw new ApiError(403, 'NOT_LOCAL', 'the live page can control only a local swarm that `concordat up` runs');
      refuseForeign(http?.request);
      const order = parsed(OPERATIONS.press_page_button.document, document);
      return 'propose' in order ? answers.propose() : control.order(order);
    },
  };
}
