import { OPERATIONS } from '@concordat/api';
import { type FastifyAdapter } from '@nestjs/platform-fastify';
import { type SettingProblem } from '../settings';
import { type Access, EVERYBODY, byMethod, checkRole, identify, type LeastRoleOf } from './caller-check';
import { readApiTokens } from './api-tokens';
import { type Certificate, readCertificate } from './certificate';
import { clientLimit } from './client-limit';
import { Pages } from './pages';

/** Who may come in over HTTP, and how often. */
export interface Door {
  readonly access: Access;
  readonly leastRoleOf: LeastRoleOf;
  readonly pages: Pages;
  /** Of one client; 0 for any number. */
  readonly requestsPerSecond: number;
  /** What it shows to be known by: with it the server speaks HTTPS alone. */
  readonly certificate?: Certificate;
}

/** Settings that say who may come in. */
interface DoorSettings {
  readonly HTTP_HOST?: string;
  readonly HTTP_NAMES?: readonly string[];
  readonly API_TOKENS_FILE?: string;
  readonly CORS_ORIGINS?: readonly string[];
  readonly CLIENT_REQUESTS_PER_SECOND?: number;
  readonly HTTP_TLS_CERT_FILE?: string;
  readonly HTTP_TLS_KEY_FILE?: string;
}

/** Everybody may come in, as often as they like. */
export const OPEN_DOOR: Door = {
  access: EVERYBODY,
  leastRoleOf: byMethod,
  pages: new Pages('0.0.0.0', []),
  requestsPerSecond: 0,
};

/** The door as settings say. What is wrong with them is added to `problems`. */
export function openDoor(settings: DoorSettings, leastRoleOf: LeastRoleOf, problems: SettingProblem[]): Door {
  const {
    HTTP_HOST: host = '',
    HTTP_NAMES: names = [],
    API_TOKENS_FILE: file = '',
    CORS_ORIGINS: origins = [],
  } = settings;
  const certificate = readCertificate(settings, problems);
  return {
    ...(certificate && { certificate }),
    access: (file === '' ? undefined : readApiTokens(file, problems)) ?? EVERYBODY,
    leastRoleOf,
    pages: new Pages(host, origins, names),
    requestsPerSecond: settings.CLIENT_REQUESTS_PER_SECOND ?? 0,
  };
}

const READING: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS']);
/** A supervisor may share its address with clients: it must not restart a process because they ask too often. */
const UNCOUNTED: ReadonlySet<string | undefined> = new Set(
  [OPERATIONS.get_liveness, OPERATIONS.get_readiness].map(({ http }) => http.slice('GET '.length)),
);

/** Lets nobody in who may not: before anything of a body is read. */
export function admitCallers(adapter: FastifyAdapter, door: Door): void {
  const count = door.requestsPerSecond === 0 ? undefined : clientLimit(adapter, door.requestsPerSecond);
  adapter.getInstance().addHook('onRequest', async (request, reply) => {
    door.pages.check(request.headers, READING.has(request.method));
    identify(door.access, request);
    if (!UNCOUNTED.has(request.routeOptions.url)) await count?.(request, reply);
    checkRole(request, reply, door.leastRoleOf);
  });
}

/** Lets pages of some origins read answers. */
export function admitPages(app: { enableCors(options: object): void }, { pages }: Door): void {
  if (pages.origins.length === 0) return;
  app.enableCors({
    origin: [...pages.origins],
    methods: ['GET', 'POST'],
    allowedHeaders: ['authorization', 'content-type', 'concordat-signature', 'x-request-id'],
    exposedHeaders: ['x-request-id', 'x-consensus-view', 'x-node-state', 'retry-after', 'www-authenticate'],
    maxAge: 600,
  });
}
