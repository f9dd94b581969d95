import { epochChainToJson } from '@concordat/client/internal';
import { type Epoch, genesisToJson, invariant } from '@concordat/protocol';
import { type ApproverPage, type Call } from '@concordat/service';
import { type MemberAccess } from '../access/member-access';
import { UNVERIFIED } from '../access/proof-verifier';
import { ReadsApi } from '../api/reads-api';
import { scheduled } from '../api/scheduled';
import { readerOf, readLocally } from '../api/scoped-reads';
import { type SwarmIdentity } from '../identity/read-swarm';
import { createJob } from '../load/member-load';
import { type GuardsPort, type OrderingPort, type PeersPort } from '../member/member-port';
import { Enrolment } from './enrolment';
import { relayVote } from './relay-vote';
import { type Sessions } from './sessions';
import { SignIn } from './sign-in';

type PageHandlers = ApproverPage['handlers'];
type PublicName = 'check_invitation' | 'enrol_passkey' | 'begin_sign_in' | 'sign_in';

interface Parts {
  readonly member: OrderingPort & PeersPort & GuardsPort;
  readonly identity: Pick<SwarmIdentity, 'genesis' | 'keys'>;
  readonly access: Pick<MemberAccess, 'checkCaughtUp'>;
  readonly sessions: Sessions;
}

function passkeyOf(call: Call): string {
  const id = readerOf(call);
  invariant(id !== undefined, 'the caller of a session is a restricted client');
  return id;
}

function publicHandlers({ member, identity, access, sessions }: Parts): Pick<PageHandlers, PublicName> {
  const enrolment = new Enrolment(member, identity);
  const signIn = new SignIn(member);
  // Anybody can make these calls, so they share the time of the unverified proofs.
  const inTurn = async <T>(name: PublicName, { source }: Call, handle: () => T | Promise<T>): Promise<T> => {
    await member.load.thread.enter(createJob(name, 'normal', source && { ...source, party: UNVERIFIED }));
    access.checkCaughtUp();
    return handle();
  };
  return {
    check_invitation: (request, call) => inTurn('check_invitation', call, () => enrolment.check(request)),
    enrol_passkey: async (request, call) =>
      sessions.start(await inTurn('enrol_passkey', call, () => enrolment.enrol(request))),
    begin_sign_in: (_, call) => inTurn('begin_sign_in', call, () => signIn.begin()),
    sign_in: async (request, call) => sessions.start(await inTurn('sign_in', call, () => signIn.verify(request))),
  };
}

function sessionHandlers({ member, identity }: Parts): Omit<PageHandlers, PublicName> {
  const reads = new ReadsApi(member);
  return {
    get_approver_trust: ({ after, limit }) => ({
      genesis: genesisToJson(identity.genesis),
      epochs: epochChainToJson(member.epochs, member.swarmId, after as Epoch, limit),
    }),
    read_as_approver: (request, call) => reads.read(request, passkeyOf(call)),
    list_approver_budgets: (_, call) => readLocally(member, passkeyOf(call), 'list_budgets'),
    submit_passkey_vote: (request, call) => relayVote(member, passkeyOf(call), request),
  };
}

/** Returns the handlers of the approvers' page (Spec §13.7). */
export const approverHandlers = (parts: Parts): PageHandlers => ({
  ...publicHandlers(parts),
  ...scheduled(parts.member, sessionHandlers(parts)),
});
