import { join } from 'node:path';
import type { AnswerOf } from '@concordat/api';
import { type LogEntry, ticketNoteIn } from '@concordat/audit-log';
import { connect, type SwarmClient } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { type MemberProcess, ROOT, Swarm } from '../src/testing/swarm';
import { clientOf, programOf, RELEASES } from './builds';

const HISTORY_BYTES = 64 * 1024;

// The logger of protocol 2 has no position in the operators' changes, and that of protocol 4 none in the audited requests.
describe.each(RELEASES.filter(({ protocol }) => [2, 4].includes(protocol)))(
  'the guards of a $version swarm',
  (release) => {
    let swarm: Swarm;
    let logger: MemberProcess;
    let orchestrator: MemberProcess;
    let guards: readonly MemberProcess[];

    const operatorWith = (connectTo: typeof connect): Promise<SwarmClient> =>
      connectTo({
        servers: swarm.members.map(({ url }) => url),
        genesis: genesisToJson(swarm.genesis),
        privateKey: swarm.operator.privateKey,
      });
    const entries = async (): Promise<LogEntry[]> =>
      (await logger.get('/api/v1/log/entries?from=0')).body['entries'] as LogEntry[];

    async function logBudget({ tickets }: SwarmClient, name: string): Promise<void> {
      await tickets.setBudget(name, 1);
      await until(`the log has the budget ${name}`, async () =>
        (await entries())
          .map(({ event }) => ticketNoteIn(event))
          .some((note) => note?.about === 'terms' && note.name.endsWith(name)),
      );
    }

    beforeAll(async () => {
      swarm = await Swarm.start({ program: programOf(release, 'consensus-node'), protocol: release.protocol });
      ({ process: logger } = await swarm.createGuard('memory-logger', { HEAD_INTERVAL_MS: '100' }));
      logger.install(programOf(release, 'memory-logger'));
      logger.start();
      const operator = await operatorWith(clientOf(release).connect);
      await operator.state.setLimits({ history_bytes: HISTORY_BYTES });
      for (let round = 0; round < 4; round++) {
        await logBudget(operator, `before-${round}`);
        await operator.state.put('filler', String(round).repeat(HISTORY_BYTES / 3));
      }
      await logBudget(operator, 'last');
      await operator.close();
      await logger.end('SIGTERM');
      // The migration waits for the last member, which still runs the old release.
      for (const member of swarm.members.slice(0, -1)) await restartUpgraded(member);
      logger.install(join(ROOT, 'dist/apps/memory-logger/main.cjs'));
      logger.start();
      const monitor = await swarm.startGuard('security-monitor');
      orchestrator = await swarm.startGuard('orchestrator');
      guards = [logger, monitor, orchestrator, await swarm.startValidator()];
    });
    afterAll(() => swarm.stop());

    async function restartUpgraded(member: MemberProcess): Promise<void> {
      await member.end('SIGTERM');
      member.install();
      member.start();
      await until(`${member.name} responds`, () => member.get('/api/v1/health'));
    }

    it('serve the live page during the migration, and report no threat', async () => {
      const page = await until('the page shows the migration', async () => {
        const answer = (await swarm.member(0).get('/api/v1/page')).body as AnswerOf<'get_page'>;
        return answer.status?.problems.some(({ code }) => code === 'migrating') === true ? answer : undefined;
      });
      expect(page.status?.node_statuses).toHaveLength(4);
      expect((await orchestrator.get('/api/v1/page')).body['status']).toMatchObject({ total_nodes: 4 });
      expect((await orchestrator.get('/api/v1/protection/events')).body['events']).toEqual([]);
    });

    it('continue the audit log without a gap, although the members have compacted their history', async () => {
      await restartUpgraded(swarm.member(3));
      await until('the swarm has migrated', () => swarm.member(0).decideOnce('migrated'));
      const operator = await operatorWith(connect);
      const { usage } = (await swarm.member(0).get('/api/v1/state')).body as AnswerOf<'get_state_usage'>;
      expect(usage.compacted).toBeGreaterThan(0);
      await operator.state.setNamespace('prod/', []);
      await logBudget(operator, 'after').finally(() => operator.close());
      const abouts = await until('the log has the audited request', async () => {
        const found = (await entries()).map(({ event }) => ticketNoteIn(event)?.about ?? event.kind);
        return found.includes('access') ? found : undefined;
      });
      expect(abouts.filter((about) => about.includes('gap'))).toEqual([]);
      expect(guards.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
    });
  },
);
