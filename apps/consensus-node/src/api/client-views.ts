import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import { type StateView } from '@concordat/shared-state';
import { type SharedStatePort } from '../member/member-port';
import { checkedScope, type ReaderId } from './scoped-reads';
import { checkedRequest } from './state-refusals';

/** Reports the admitted clients and their quotas from this member's local state. All methods throw ApiErrors. */
export class ClientViews {
  constructor(private readonly member: SharedStatePort) {}

  list(question: InputOf<'list_clients'>): AnswerOf<'list_clients'> {
    const { revision, clients } = this.view;
    return { revision, ...clients.list(checkedRequest({ ...question, op: 'list_clients' })) };
  }

  get(question: InputOf<'get_clients'>): AnswerOf<'get_clients'> {
    const { revision, clients } = this.view;
    checkedRequest({ ...question, op: 'get_clients' });
    return { revision, clients: question.clients.map((client) => clients.get(client) ?? null) };
  }

  quotas({ client: id }: InputOf<'get_quotas'>, reader: ReaderId): AnswerOf<'get_quotas'> {
    const { revision, clients } = this.view;
    checkedScope(this.view, reader, { op: 'get_quotas', client: id });
    const client = id === undefined ? undefined : clients.get(id);
    if (id !== undefined && client === undefined)
      throw new ApiError(404, 'UNKNOWN_CLIENT', `no party has admitted the client ${id}`, { revision });
    return { revision, ...clients.rules, quotas: clients.quotas(client, this.member.now()) };
  }

  private get view(): StateView {
    return this.member.shared.view;
  }
}
