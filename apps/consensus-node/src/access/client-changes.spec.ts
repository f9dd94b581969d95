import 'reflect-metadata';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { AccessScene, idOf } from '../testing/access-scene';
import { orderChanges } from './order-changes';

let scene: AccessScene;
beforeEach(async () => {
  scene = await new AccessScene().start();
  scene.admit('n1/own');
});
afterEach(() => scene.stop());

const revocation = (client: string) => ({ op: 'revoke_client', id: idOf(client) });
const callAs = (client: string): Promise<string> => scene.call(scene.proof(client));
const order = (): Promise<void> =>
  orderChanges(scene.member, scene.changes, { error: (fields: unknown) => expect(fields).toBeUndefined() });
const recordOf = (client: string) => scene.member.shared.view.clients.get(idOf(client));

describe('the changes in CLIENT_CHANGES_DIR', () => {
  it('apply without a quorum, and are ordered by their numbers when there is one', async () => {
    expect(await callAs('n1/own')).toBe('OK');
    scene.member.reachable = [];
    await scene.queue({ 9: revocation('n1/own'), 10: scene.admission('n1/next', { name: 'own' }) });
    await order();
    expect(await callAs('n1/own')).toMatch(/^ACCESS_ENDED/);
    expect([await callAs('n1/next'), recordOf('n1/next')]).toEqual(['OK', undefined]);
    scene.member.reachable = [0, 2];
    await order();
    expect([recordOf('n1/own')?.state, recordOf('n1/next')?.state]).toEqual(['revoked', 'admitted']);
    expect(readdirSync(scene.directory)).toEqual([]);
  });

  it('make a restricted client wait until execution knows its role', async () => {
    const role = 'restricted';
    await scene.queue({ 1: scene.admission('n1/own', { role }), 2: scene.admission('n1/new', { role }) });
    for (const client of ['n1/own', 'n1/new']) expect(await callAs(client)).toMatch(/^ACCESS_PENDING/);
    await order();
    expect(await scene.call(scene.proof('n1/new'), 'propose', {})).toMatch(/^FORBIDDEN: .* role restricted/);
  });

  it("cannot restore a revoked key, undo a later change, or revoke another party's client", async () => {
    scene.revoke('n1/own');
    scene.admit('n1/eye', { role: 'reader' });
    scene.admit('n0/agent');
    const outdated = scene.admission('n1/eye', { if_revision: 0 });
    await scene.queue({ 1: scene.admission('n1/own'), 2: outdated, 3: revocation('n0/agent') });
    expect(await callAs('n1/own')).toMatch(/^ACCESS_ENDED/);
    expect(await scene.call(scene.proof('n1/eye'), 'propose', {})).toMatch(/^FORBIDDEN/);
    expect(await callAs('n0/agent')).toBe('OK');
    await order();
    expect(readdirSync(scene.directory)).toEqual(['1.refused', '2.refused', '3.refused']);
    const refused: unknown = JSON.parse(readFileSync(join(scene.directory, '2.refused'), 'utf8'));
    expect(refused).toMatchObject({ request: outdated, error: { code: 'CONFLICT' } });
    await until('the refusals are reported', () => scene.changes.problems().length === 3);
  });

  it('are reported and skipped if they are no valid admission or revocation', async () => {
    await scene.queue({ 1: { op: 'put', key: 'k', value: 'v' }, 2: { op: 'revoke_client' }, 3: revocation('n1/own') });
    await order();
    expect(readdirSync(scene.directory)).toEqual(['1.json', '2.json']);
    expect(scene.changes.problems().map(({ message }) => /\d\.json/.exec(message)?.[0])).toEqual(['1.json', '2.json']);
  });

  it("let a revocation overtake another client's admission while the disk is full", async () => {
    scene.member.disk.isFull = true;
    await scene.queue({ 1: scene.admission('n1/new'), 2: revocation('n1/new'), 3: revocation('n1/own') });
    await order();
    expect(readdirSync(scene.directory)).toEqual(['1.json', '2.json']);
    scene.member.disk.isFull = false;
    await order();
    expect(recordOf('n1/new')?.state).toBe('revoked');
  });

  it('are not removed if a command reuses the file name while the member orders the old content', async () => {
    await scene.queue({ 1: scene.admission('n1/new') });
    scene.member.decidesAtOnce = false;
    const ordering = order();
    await scene.queue({ 1: revocation('n1/new') });
    scene.member.decide();
    await ordering;
    expect(readdirSync(scene.directory)).toEqual(['1.json']);
    expect(await callAs('n1/new')).toMatch(/^ACCESS_ENDED/);
  });
});
