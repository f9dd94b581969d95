// Runs and supervises a swarm on one machine: its broker, members and guards.
export { brokerBinary } from './broker/broker-binary';
export { addressesOf, startBroker, useBroker, withoutSecrets, type Broker } from './broker/broker';
export { controlPath, isUp, listenIn } from './control/control-socket';
export { ControlClient, ControlServer, type Detours } from './control/control';
export { requestStop } from './control/stop-request';
export { readAddresses, removeAddresses, writeAddresses, type Addresses } from './folder/address-file';
export { CLIENT_CHANGES, CLIENT_RECORDS } from './folder/client-files';
export {
  appointmentText,
  appointWith,
  guardCredentials,
  TABLE_TERM_END,
  tableGuardIn,
} from './folder/guard-credentials';
export { checkOperatorForm, foundingThreshold, operatorCountOf, type OperatorForm } from './folder/operator-form';
export { createOperatorKeys, numberedKeyFiles } from './folder/operator-keys';
export { DEFAULT_SWARM, openSwarmState, type SwarmState } from './folder/state-folder';
export { checkForm, defaultNodes, PROFILES, settingsOf, type SwarmForm } from './folder/swarm-form';
export { DEFAULT_GUARDS_PORT, GUARDS, LocalGuards, type GuardName, type RunningGuard } from './local-guards';
export { describeEnd, LocalSwarm } from './local-swarm';
export { createMemberPaths } from './members/add-member';
export { FIRST_VALUE } from './members/first-decision';
export { following } from './members/health-wait';
export { untilMembersAreGone } from './members/left-over';
export { LocalOperators } from './members/local-operators';
export { untilItVotes } from './members/member-change';
export { missingText, missingValue } from './members/missing';
export { MEMBER_FLAGS, spawnFrom, type MemberSpec } from './processes/member-process';
export { isListening } from './processes/is-listening';
export { freePorts, portsOrOthers } from './processes/ports';
export { runReaper, startReaper, type Reaper } from './processes/reaper';
export { ServiceGroup, SERVICES, type ServiceName, type ServiceSpec } from './processes/service-group';
export { StartWait } from './start/start-wait';
export type { Ready, SupervisorHost, SupervisorOptions } from './supervisor/options';
export { Supervisor } from './supervisor/supervisor';
export type { SupervisorSystem } from './supervisor/system';
export { TemporarySwarm, type TemporarySwarmOptions } from './temporary-swarm';
export { LOCAL_NODES_MAX } from './folder/founding-settings';
