import { type ApproverPage } from '@concordat/service';
import { controllersModule, createTestApp, type TestAppOptions } from '@concordat/service/testing';
import { createMetrics, type NodeMetrics } from '@concordat/telemetry';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { memberHandlers } from '../api/handlers';
import { memberHttpOptions } from '../api/http-options';
import { type LocalOperator } from '../api/local-operator';
import { type MemberPort } from '../member/member-port';
import { unreadyBecause } from '../member/unready';

/** The options of createHttpApp. */
interface HttpAppOptions extends Pick<TestAppOptions, 'accessPolicy' | 'logger' | 'onFatal'> {
  readonly member: MemberPort;
  readonly metrics: Pick<NodeMetrics, 'scrape'>;
  readonly operator?: LocalOperator;
  readonly approvers?: ApproverPage | undefined;
}

const unexpected = (error: unknown): never => {
  throw new Error('nothing unexpected happens in these tests', { cause: error });
};

/** Creates a member's REST app without a broker. The application is not initialized yet. */
export function createHttpApp({
  member,
  metrics,
  operator,
  approvers,
  ...options
}: HttpAppOptions): Promise<NestFastifyApplication> {
  const parts = { handlers: memberHandlers(member, operator), metrics, approvers };
  const module = controllersModule('member', parts, () => unreadyBecause(member));
  return createTestApp({ ...options, ...memberHttpOptions(member), module });
}

/** Creates a member's REST app, which tests call without opening a port. */
export async function httpAppOf(member: MemberPort): Promise<NestFastifyApplication> {
  const metrics = createMetrics(undefined, { processMetrics: false });
  const app = await createHttpApp({ member, metrics, logger: { error: unexpected }, onFatal: unexpected });
  await app.init();
  await app.getHttpAdapter().getInstance().ready();
  return app;
}
