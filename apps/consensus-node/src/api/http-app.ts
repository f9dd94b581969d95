import { type LoggerService } from '@nestjs/common';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { JSON_DEPTH_MAX, readJson } from '@concordat/client';
import { type InvariantError, METADATA_BYTES_MAX, VALUE_BYTES_MAX } from '@concordat/protocol';
import {
  ApiModule,
  createHttpApp as createApp,
  type Door,
  type ErrorLogger,
  type PageSource,
} from '@concordat/service';
import { type NodeMetrics } from '@concordat/telemetry';
import { type MemberPort } from '../member/member-port';
import { unreadyBecause } from '../member/unready';
import { memberHandlers } from './handlers';
import { type LocalOperator } from './local-operator';

/** What the HTTP application needs. */
export interface HttpAppOptions {
  readonly member: MemberPort;
  readonly metrics: Pick<NodeMetrics, 'scrape'>;
  /** The live page; there is none without it. */
  readonly page?: PageSource;
  /** Who may come in. Everybody, without it. */
  readonly door?: Door;
  /** Signs changes of members for whoever asks from this machine; in local swarms alone. */
  readonly operator?: LocalOperator;
  readonly logger: ErrorLogger;
  readonly onFatal: (error: InvariantError) => void;
  /** Nest's own words; nothing is said without it. */
  readonly nestLogger?: LoggerService;
}

/** Value and metadata with every character escaped, and the rest of a body, or of a frame. */
export const BODY_BYTES_MAX = 6 * (VALUE_BYTES_MAX + METADATA_BYTES_MAX) + 4_096;

/** The member's Nest application on Fastify; not listening yet. */
export const createHttpApp = ({
  member,
  metrics,
  operator,
  page,
  ...options
}: HttpAppOptions): Promise<NestFastifyApplication> =>
  createApp({
    ...options,
    module: ApiModule.of('member', { handlers: memberHandlers(member, operator), metrics, page }, () =>
      unreadyBecause(member),
    ),
    stateHeaders: () => ({ 'X-Consensus-View': String(member.state().view), 'X-Node-State': member.swarm().health }),
    // The depth is checked before anything is parsed: the value stands one level inside.
    readBody: (body) => readJson(body, JSON_DEPTH_MAX + 1),
    bodyBytesMax: BODY_BYTES_MAX,
  });
