// The parts of a member from which apps/test-kit assembles a member without a broker or a disk (ADR 58).
export { MemberAccess } from './access/member-access';
export { clientHandlers } from './api/client-handlers';
export { LogTimeOrigin } from './clocks/log-time-origin';
export { LiveEvents } from './events/live-events';
export { MemberKeys } from './identity/member-keys';
export { type SwarmIdentity } from './identity/read-swarm';
export { MemberLoad } from './load/member-load';
export { TimeSlices } from './load/time-slices';
export { buildGateway } from './member/build-gateway';
export { createRuntime, type MemberRuntime } from './member/epoch-runtime';
export { type MemberPort } from './member/member-port';
export { processMemory } from './member/memory-budget';
export { NodeSurvey } from './member/node-survey';
export { createOrder, type OrderRequest } from './requests/order-request';
export { EpochConfirmations } from './state/epoch-confirmations';
export { KeepAlives } from './state/keep-alives';
export { MemberState } from './state/member-state';
export { UnorderedReads } from './state/unordered-reads';
