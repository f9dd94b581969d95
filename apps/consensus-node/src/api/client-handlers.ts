import { type OperationName } from '@concordat/api';
import { epochChainToJson } from '@concordat/client/internal';
import { type Digest, type Epoch } from '@concordat/protocol';
import { type Handlers } from '@concordat/service';
import { type MemberPort } from '../member/member-port';
import { AttestedLog } from './attested-log';
import { DecisionsApi } from './decisions-api';
import { NodeApi } from './node-api';
import { type PastDecisions } from './past-decisions';
import { readerOf } from './scoped-reads';
import { stateHandlers } from './state-handlers';
import { clusterStatusAnswer, healthAnswer } from './status-answers';

/** Returns the handlers for proposals, the shared state, the status and the epochs. The test swarm serves them too. */
export function clientHandlers(member: MemberPort, past?: PastDecisions) {
  const proposals = new NodeApi(member);
  const log = new AttestedLog(member, new DecisionsApi(member, past), proposals);
  const state = stateHandlers(member, proposals);
  const { load } = member;
  return {
    propose: (request, { header }) => proposals.propose(request, header('traceparent')),
    propose_many: (request, { header }) => proposals.proposeMany(request, header('traceparent')),
    submit_envelope: ({ envelope, wait, certificate }) => proposals.submit(envelope, wait, certificate),
    get_proposal: ({ proposal_id: id }) => load.fromDisk(() => proposals.consensus(id)),
    explain_proposal: ({ proposal_id: id }) => load.fromDisk(() => proposals.why(id)),
    get_history: (request) => log.history(request),
    follow_decisions: (request) => log.follow(request),

    ...state,
    attest_state: (request, call) =>
      'log' in request.question ? log.attest(request.question) : state.attest_state(request, call),

    get_health: (_, { http }) => {
      const answer = healthAnswer(member);
      if (answer.status === 'partitioned' || answer.status === 'halted') http?.reply.status(503);
      return answer;
    },
    get_cluster_status: (_, call) => clusterStatusAnswer(member, readerOf(call)),
    list_epochs: ({ after, limit }) => epochChainToJson(member.epochs, member.swarmId, after as Epoch, limit),
    confirm_epoch: ({ nonce, epoch }) =>
      epoch === undefined
        ? member.confirmations.collect(nonce as Digest)
        : member.confirmations.own(nonce as Digest, epoch),
  } satisfies Partial<Handlers<OperationName>>;
}
