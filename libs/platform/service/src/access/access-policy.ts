import { OPERATIONS } from '@concordat/api';
import { type FastifyAdapter } from '@nestjs/platform-fastify';
import { type SettingProblem } from '../settings';
import { type Access, EVERYBODY, byMethod, checkRole, identify, type PermissionOf } from './caller-check';
import { readApiTokens } from './api-tokens';
import { refuseApproverPort } from './approver-port';
import { addressOf } from './call-source';
import { type Certificate, readCertificate } from './certificate';
import { clientLimit } from './client-limit';
import { isLoopback, OriginCheck } from './origin-check';

/** The access policy of an HTTP server: authentication, roles, allowed origins and rate limit. */
export interface AccessPolicy {
  /** A member replaces this during its start, when it can look up admitted clients. */
  access: Access;
  /** Replaces `access` for the operations that require a session. A member sets it during its start. */
  sessions?: Access;
  readonly permissionOf: PermissionOf;
  readonly originCheck: OriginCheck;
  /** The rate limit of one client. 0 means no limit. */
  readonly requestsPerSecond: number;
  /** The server's TLS certificate. If it is set, the server accepts only HTTPS. */
  readonly certificate?: Certificate;
  /** A second port, which serves only the approvers' page. */
  readonly approverPort?: number | undefined;
}

/** The settings that define the access policy. */
interface AccessSettings {
  readonly HTTP_HOST?: string;
  readonly HTTP_NAMES?: readonly string[];
  readonly API_TOKENS_FILE?: string;
  readonly ALLOW_ANONYMOUS?: boolean;
  readonly APPROVER_PORT?: number;
  readonly CORS_ORIGINS?: readonly string[];
  readonly CLIENT_REQUESTS_PER_SECOND?: number;
  readonly HTTP_TLS_CERT_FILE?: string;
  readonly HTTP_TLS_KEY_FILE?: string;
}

const NOBODY: Access = { who: () => undefined };

/** An access policy that admits every caller, without a rate limit. */
export const OPEN_ACCESS: AccessPolicy = {
  access: EVERYBODY,
  permissionOf: byMethod,
  originCheck: new OriginCheck('0.0.0.0', []),
  requestsPerSecond: 0,
};

/** Returns the setting through which other machines reach the process, if there is one. */
function exposureOf({ HTTP_HOST: host, HTTP_NAMES: names = [] }: AccessSettings): string | undefined {
  if (host !== undefined && !isLoopback(host)) return `HTTP_HOST is ${host}`;
  // A process on the loopback interface needs another name only if a proxy publishes it.
  const name = names.find((each) => !isLoopback(each));
  return name === undefined ? undefined : `HTTP_NAMES lists ${name}`;
}

/** Beyond loopback, callers need credentials unless the settings say otherwise (Spec §13.1). */
function createAccess(settings: AccessSettings, problems: SettingProblem[]): Access {
  const { API_TOKENS_FILE: files = '', ALLOW_ANONYMOUS: allowsAnonymous = false } = settings;
  if (files !== '') return readApiTokens(files, problems) ?? NOBODY;
  const exposure = exposureOf(settings);
  if (exposure === undefined || allowsAnonymous) return EVERYBODY;
  problems.push({
    key: 'API_TOKENS_FILE',
    message: `is missing, but ${exposure}, so other machines could read and write without credentials. Set it to the tokens.json that \`concordat setup provision\` creates, or set ALLOW_ANONYMOUS=true to serve every caller`,
  });
  return NOBODY;
}

/** Creates the access policy from the settings. Appends any invalid settings to `problems`. */
export function createAccessPolicy(
  settings: AccessSettings,
  permissionOf: PermissionOf,
  problems: SettingProblem[],
): AccessPolicy {
  const { HTTP_HOST: host = '', HTTP_NAMES: names = [], CORS_ORIGINS: origins = [] } = settings;
  const certificate = readCertificate(settings, problems);
  return {
    ...(certificate && { certificate }),
    access: createAccess(settings, problems),
    approverPort: settings.APPROVER_PORT || undefined,
    permissionOf,
    originCheck: new OriginCheck(host, origins, names),
    requestsPerSecond: settings.CLIENT_REQUESTS_PER_SECOND ?? 0,
  };
}

const READING: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS']);
/**
 * The routes that are exempt from the rate limit: the liveness and readiness probes. A process supervisor may share its
 * IP address with busy clients. If its probes were rejected, it would restart a healthy process.
 */
const UNCOUNTED: ReadonlySet<string | undefined> = new Set(
  [OPERATIONS.get_liveness, OPERATIONS.get_readiness].map(({ http }) => http.slice('GET '.length)),
);

/** Installs a hook that enforces the access policy before the request body is read. */
export function admitCallers(adapter: FastifyAdapter, accessPolicy: AccessPolicy): void {
  const count = accessPolicy.requestsPerSecond === 0 ? undefined : clientLimit(adapter, accessPolicy.requestsPerSecond);
  adapter.getInstance().addHook('onRequest', async (request, reply) => {
    const { url: route } = request.routeOptions;
    const permission = route === undefined ? undefined : accessPolicy.permissionOf(request.method, route);
    if (permission?.anyOrigin !== true) {
      refuseApproverPort(accessPolicy.approverPort, request.socket);
      accessPolicy.originCheck.check(request.headers, READING.has(request.method));
    }
    const access = permission?.session === true ? accessPolicy.sessions : accessPolicy.access;
    if (access !== undefined) await identify(access, request, addressOf(request.ip));
    if (count !== undefined && !UNCOUNTED.has(route)) await count(request, reply);
    checkRole(request, reply, permission);
  });
}

/** Enables CORS, so that web pages of the configured origins can read responses. */
export function enableCors(app: { enableCors(options: object): void }, { originCheck }: AccessPolicy): void {
  if (originCheck.origins.length === 0) return;
  app.enableCors({
    origin: [...originCheck.origins],
    methods: ['GET', 'POST'],
    allowedHeaders: ['authorization', 'content-type', 'concordat-signature', 'idempotency-key', 'x-request-id'],
    exposedHeaders: ['x-request-id', 'x-consensus-view', 'x-node-state', 'retry-after', 'www-authenticate'],
    maxAge: 600,
  });
}
