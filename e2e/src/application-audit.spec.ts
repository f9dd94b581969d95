import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { type LogEntry, ticketNoteIn } from '@concordat/audit-log';
import { createKeyFile, nativeHash } from '@concordat/crypto';
import type { SwarmClient } from '@concordat/client';
import { toBase64Url } from '@concordat/protocol';
import { APP_BOUNDS, planRestore } from '@concordat/shared-state';
import { until } from '@concordat/until';
import { PartySwarm } from './restricted/party-swarm';
import type { MemberProcess } from './testing/swarm';

/** With the longest list of callers, this code almost fills a request. */
const CODE_BYTES = APP_BOUNDS.largeCodeBytes - 14 * 1024;
const code = "export const calls = { fail() { throw new Error('no'); } }; //".padEnd(CODE_BYTES, 'x');
const sha256 = createHash('sha256').update(code).digest('hex');
const deploy = { op: 'deploy_app', app: 'd', code, callers: 'anybody' } as const;

let parties: PartySwarm;
let operator: SwarmClient;
let logger: MemberProcess;

async function read({ url }: MemberProcess, path: string): Promise<string> {
  return (await fetch(`${url}${path}`, { headers: { authorization: `Bearer ${parties.token}` } })).text();
}

beforeAll(async () => {
  parties = await PartySwarm.start();
  operator = await parties.connect();
  logger = await parties.swarm.startGuard('memory-logger', parties.settings);
});
afterAll(() => parties.stop());

it('the audit log records the largest deployments by their hash, and removals, also if they are changes', async () => {
  await Promise.all(['a', 'b', 'c'].map((app) => operator.apps.deploy(app, code, { callers: 'anybody' })));
  await operator.apps.remove('a');
  const callers = Array.from({ length: APP_BOUNDS.clients }, (_, index) => `${index}_`.padEnd(43, 'A'));
  await operator.changes.approve({ kind: 'state', request: { ...deploy, callers } });
  await operator.changes.approve({ kind: 'state', request: { op: 'remove_app', app: 'd' } });
  await until('the log has all six requests', async () => {
    const { entries } = JSON.parse(await read(logger, '/api/v1/log/entries')) as { entries: LogEntry[] };
    const requestsIn = (...abouts: string[]): unknown[] => {
      const notes = entries.filter(({ event }) => abouts.includes(ticketNoteIn(event)?.about ?? ''));
      const texts: string[] = JSON.stringify(notes).match(/\{"app":[^}]*\}/g) ?? [];
      return texts.sort().map((text) => JSON.parse(text) as unknown);
    };
    expect(requestsIn('request')).toEqual(requestsIn('access'));
    expect(requestsIn('access', 'change')).toEqual([
      { op: 'deploy_app', app: 'a', sha256, callers: 'anybody' },
      { op: 'remove_app', app: 'a' },
      { op: 'deploy_app', app: 'b', sha256, callers: 'anybody' },
      { op: 'deploy_app', app: 'c', sha256, callers: 'anybody' },
      { op: 'deploy_app', app: 'd', sha256, callers: APP_BOUNDS.clients },
      { op: 'remove_app', app: 'd' },
    ]);
    return true;
  });
});

it('the audit log records a pause, a rollback, a restore without its data, and a resume', async () => {
  for (const version of [code, 'export const calls = { other() {} };'])
    await operator.apps.deploy('r', version, { callers: 'anybody' });
  await operator.apps.pause('r');
  await operator.apps.rollback('r');
  const { request, pages } = planRestore(nativeHash, 'r', [['bid', '"sealed"']]);
  await operator.changes.approve({ kind: 'state', request: { ...request } });
  for (const page of pages.values()) await operator.apps.sendPage('r', page, {});
  await operator.apps.resume('r');
  const parts = ['pause_app', `"rollback_app","sha256":"${sha256}"`, request.digest, 'resume_app'];
  const logged = (): Promise<string> => read(logger, '/api/v1/log/entries');
  await until('the four requests', () => logged().then((text) => parts.every((part) => text.includes(part))));
  expect(await logged()).not.toContain('sealed');
});

it('the metrics count a call that throws', async () => {
  await operator.apps.deploy('e', code, { callers: 'anybody' });
  await expect(operator.app('e').call('fail')).rejects.toMatchObject({ code: 'APP_ERROR' });
  await until('the count', async () =>
    /state_requests_total\{result="APP_ERROR".*\} 1\n/.test(await read(parties.swarm.member(0), '/metrics')),
  );
});

it('the live page shows the hash of a pending deployment in place of its code', async () => {
  const key = toBase64Url(createKeyFile(join(parties.folder, 'second.json'), 'ed25519').publicKey);
  await operator.changes.approve({ kind: 'operators', add: [{ name: 'second', key }], threshold: 2 });
  await operator.changes.approve({ kind: 'state', request: deploy });
  const shown = (): Promise<string> => read(parties.swarm.member(0), '/api/v1/page/changes');
  await until('the pending change', async () => (await shown()).includes(sha256));
  expect(await shown()).not.toContain('export');
});
