export { ACCESS_RELOAD_MS, CLIENT_CHANGE_FILE, REFUSED_CHANGE_FILE } from './access-files';
export { ApiError, errorReply, type ErrorBody, type ErrorReply } from './api-error';
export { type ErrorCode, ERRORS } from './errors';
export { fromText, httpParts } from './http-parts';
export {
  type CallPriority,
  isInternal,
  type Operation,
  type Role,
  restrictedAccess,
  ROLES,
  type Service,
  SERVICES,
} from './operation';
export { observer } from './operations/members';
export { ATTESTED_ENVELOPES_MAX } from './operations/state';
export { docsPage } from './reference/docs-page';
export { type OpenApiDocument, openApiDocument } from './reference/openapi';
export { bytes, fields, integer, jsonObject } from './request-fields';
export {
  ANSWER_HEADER,
  ANSWER_MS,
  CALLER_HEADER,
  CHECKED_METADATA,
  EXPIRY_HEADER,
  FORCE_ADVICE,
  CERTIFICATE_HEADER,
  httpCall,
  internalOperations,
  selectOperation,
  responseTimeoutMs,
  routeOf,
  SIGNATURE_HEADER,
  TIMEOUT_MS,
} from './routes';
export {
  ALL_OPERATIONS,
  type AnswerOf,
  type ApiEndpoint,
  type CallArguments,
  type CallName,
  type InputOf,
  type NamedOperation,
  type OperationName,
  OPERATIONS,
  operationsOf,
  type RequestOf,
  type ServedBy,
  endpointsOf,
} from './table';
export { VERSION } from './version';
export type { ProblemCode } from './operations/swarm';
export { costField } from './operations/ticket-fields';
