export {
  type Access,
  bearerOf,
  type Caller,
  checkPermission,
  EVERYBODY,
  hasRole,
  callerOf,
} from './access/caller-check';
export { type AccessPolicy, OPEN_ACCESS, createAccessPolicy } from './access/access-policy';
export { hasAccessChanged, watchAccess } from './access/access-watch';
export { reloader } from './access/reloader';
export { type CallSource } from './access/call-source';
export { ApiModule } from './api/api.module';
export { apiController, pageControllers } from './api/controllers';
export { permissionsOf } from './api/permissions';
export { UNREADY, type Unready } from './api/process-handlers';
export { bootstrap, DRAIN, type Drain, STARTED_FIELDS, type StartedFields } from './app/bootstrap';
export { BusModule } from './app/bus.module';
export { Cleanup } from './app/cleanup';
export { type Logger, LOGGER, LoggerModule, type ServiceLogger } from './app/logger.module';
export { METRICS, MetricsModule } from './app/metrics.module';
export { CONFIG, ON_FATAL, type OnFatal, type ServiceConfig } from './app/process.module';
export { guardConfig } from './guard/guard-config';
export { healthHandler, type ServiceHealth, withBrokerProblem } from './guard/guard-health';
export { GUARD, GuardRunner } from './guard/guard-runner';
export { GuardModule } from './guard/guard.module';
export { evidenceHandlers, type EvidenceSource } from './api/evidence-handlers';
export { type Call, HANDLERS, type Handlers, type HandlersOf } from './api/handlers';
export { natsReader, withTexts } from './api/read-request';
export { openBroker } from './broker-settings';
export { HTTP_OPTIONS, type HttpOptions } from './http-app';
export { isLocalHost, OriginCheck } from './access/origin-check';
export { configureGuard, GUARD_SETTINGS, type GuardIdentity } from './guard-settings';
export { normalizeSetting } from './normalize-input';
export { GENESIS_ADVICE, readGenesis } from './genesis-setting';
export { LongWork } from './long-work';
export { OpenRequests, settledWithin } from './open-requests';
export { APPROVER_PAGE, approverController, type ApproverPage } from './page/approver-page';
export { proxyToMembers } from './page/proxy-to-members';
export { PAGE_DEFAULTS, PAGE_SETTINGS, pageSource } from './page/page-settings';
export { PAGE_SOURCE, type PageAsk } from './page/page-source';
export { type FieldProblem, invalidFields, parsed } from './parsed';
export { type ObservedMessage, MemberTraffic } from './traffic/member-traffic';
export {
  COMMON_DEFAULTS,
  COMMON_SETTINGS,
  choiceSetting,
  type Environment,
  flagSetting,
  type RawSetting,
  integerSetting,
  readSetting,
  readSettings,
  type SettingProblem,
  SettingsError,
  shownSetting,
} from './settings';
export { onWebSockets } from './web-sockets';
export { webSocketCaller } from './access/web-socket-caller';
export { GuardStanding } from './guard/guard-standing';
export { type Problem, Problems } from './problems/problems';
