import { toBase64Url } from '@concordat/protocol';
import { evidenceHandlers, type HandlersOf } from '@concordat/service';
import { DemoRunner } from '../demo/demo-runner';
import { type MemberPort } from '../member/member-port';
import { BallotsApi } from './ballots-api';
import { membersAnswer, reputationAnswer } from './change-answers';
import { clientHandlers } from './client-handlers';
import { type LocalOperator } from './local-operator';
import { LogHeadsApi } from './log-heads-api';
import { MembershipApi } from './membership-api';
import { RelayApi } from './relay-api';
import { scheduled } from './scheduled';
import { SnapshotApi } from './snapshot-api';
import { SwarmKeyApi } from './swarm-key-api';

/** Returns the handlers of a member's operations. `operator` signs membership changes for callers on this machine. */
export function memberHandlers(member: MemberPort, operator?: LocalOperator): HandlersOf<'member'> {
  const relay = new RelayApi(member);
  const membership = new MembershipApi(member, operator);
  const swarmKey = new SwarmKeyApi(member);
  const ballots = new BallotsApi(member);
  const logs = new LogHeadsApi(member);
  const snapshots = new SnapshotApi(member);
  const demo = new DemoRunner();
  const { load } = member;
  return scheduled<HandlersOf<'member'>>(member, {
    ...clientHandlers(member),

    get_certified_state: () => membership.certified(),
    get_snapshot: () => snapshots.offer(),
    list_snapshot_records: (request) => load.fromDisk(() => snapshots.records(request)),
    relay_vote: (_, { document }) => relay.vote(document),

    add_member: (request, call) => membership.join(request, call),
    remove_member: membership.change('leave', membersAnswer),
    rotate_member_key: membership.change('rotate', membersAnswer),
    isolate_member: membership.change('isolate', membersAnswer),
    release_member: membership.change('release', membersAnswer),
    upgrade_member: membership.change('upgrade', membersAnswer),
    update_reputation: membership.change('reputation', reputationAnswer),
    approve_migration: ({ migrate_to: protocol }) => ({
      signatures: member.migrationSignatures(protocol).map((signature) => toBase64Url(signature)),
    }),
    command_member: (note) => member.control.obey(note),

    get_swarm_key: () => swarmKey.key(),
    get_public_shares: () => swarmKey.shares(),
    get_checkpoint: () => swarmKey.checkpoint(),
    get_compact_certificate: ({ proposal_id: id }) => swarmKey.certificate(id),
    get_partial_signature: (request) => load.fromDisk(() => swarmKey.part(request)),

    list_ballots: () => ballots.list(),
    open_ballot: (request) => ballots.open(request),
    get_ballot: ({ ballot }) => ballots.get(ballot),
    cast_vote: (request) => ballots.cast(request),
    get_ballot_record: ({ ballot }) => ballots.record(ballot),

    ...evidenceHandlers(member),
    ask_validator: ({ kind }, { document }) => member.askValidator(kind, document),
    get_security_status: () => member.askOrchestrator(),

    list_batch_certificates: (request) => logs.decisions(request),
    list_log_heads: () => logs.list(),
    witness_log_head: (_, { document }) => logs.witness(document),

    run_demo: (request) => demo.run(request),
  });
}
