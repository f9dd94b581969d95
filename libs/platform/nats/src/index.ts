export { announce, type Bus, type BusHandler, type BusReply, type BusStatus, type RequestOptions } from './bus/bus';
export {
  BusClosedError,
  BusConnectError,
  BusRequestError,
  InvalidSubjectError,
  PayloadTooLargeError,
} from './bus/bus-errors';
export { inboxOf, type NatsBusOptions } from './bus/bus-options';
export { brokerAccess, BrokerFileError, type BrokerFiles } from './connection/broker-access';
export { brokerAddresses } from './connection/broker-address';
export { checkBrokerIdentity } from './connection/broker-identity';
export { connectClient } from './connection/client-connection';
export { connectBus } from './bus/connect-bus';
export { DurableStream, LOST, type KeptMessage } from './bus/durable-stream';
export { NatsBus } from './bus/nats-bus';
export { NATS_SERVICE, NatsServiceStrategy, READY_QUEUE, type EndpointExtras } from './service/nats-service-strategy';
export { type Authentication, type ReceivedRequest } from './service/service-endpoint';
export { type EmitOutcome, type OnEmitted } from './service/emit-queue';
export { ServiceContext } from './service/service-context';
export { connectNatsService, ServiceErrorFilter } from './service/service-error-filter';
export { findNatsServer } from './server/find-nats-server';
export { NatsServerError, startNatsServer, type NatsServer, type NatsServerOptions } from './server/nats-server';
export { followReadyMembers, moveToReadyMember } from './connection/ready-member-watch';
export { isAnswered, isRouteProbe, linkedServers } from './connection/route-probes';
export { type Findings, type Survey, type Trouble } from './connection/server-choice';
export { type Probes, ServerWatch, type ServerWatchOptions } from './connection/server-watch';
