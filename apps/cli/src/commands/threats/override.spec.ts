import { join } from 'node:path';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { isNoteRefusal, type NoteContent, NoteReader } from '@concordat/guards';
import { swarmId, type Genesis } from '@concordat/protocol';
import { EXIT, readGenesisFile } from '@concordat/tooling';
import { FakeServer, temporaryFolder } from '@concordat/tooling/testing';
import { run, type Captured } from '../../testing/captured';

const suite = signatureSuite('ed25519');

describe("`concordat guard override` (an operator's manual command to the threat response service)", () => {
  const folder = temporaryFolder();
  const file = (name: string): string => join(folder.path, name);
  let genesis: Genesis;
  let server: FakeServer;
  let reader: NoteReader;
  const heard: NoteContent<'override'>[] = [];

  beforeAll(async () => {
    await run([
      ...['setup', 'genesis', '--nodes', '4', '--keys', folder.path, '--out', file('genesis.json')],
      ...['--operator-key-out', file('operator.json')],
    ]);
    genesis = readGenesisFile(file('genesis.json'));
    reader = new NoteReader({
      swarmId: swarmId(nativeHash, genesis),
      table: () => genesis.table,
      verify: (key, bytes, signature) => suite.verify(key, bytes, signature),
      now: Date.now,
    });
    const status = { total_nodes: 4, healthy_nodes: 4, consensus_possible: true, node_statuses: [] };
    server = await FakeServer.listen({
      'GET /api/v1/cluster/status': () => ({
        body: { ...status, epoch: 2, current_view: 7, stable_sequence: 0, next_epoch: null },
      }),
      'POST /api/v1/override': ({ body }) => {
        const note = reader.read('override', body);
        if (isNoteRefusal(note))
          return { status: 403, body: { error: { code: 'UNAUTHORISED', message: note.refused } } };
        heard.push(note.content);
        return { body: { done: true, detail: 'so be it' } };
      },
    });
  });
  afterAll(async () => {
    await server.close();
    folder.remove();
  });

  const override = (...args: string[]): Promise<Captured> =>
    run(['guard', 'override', ...args, '--genesis', file('genesis.json'), '--orchestrator', server.url]);

  it("signs by default with the operator key in the genesis file's directory, and fails if given a non-operator key", async () => {
    expect(await override('level', 'maximum')).toEqual({ exitCode: EXIT.done, out: 'so be it\n', err: '' });
    expect(heard.at(-1)).toEqual({ kind: 'level', level: 'maximum' });
    const stranger = await override('level', 'minimal', '--operator-key', join(folder.path, 'node-0', 'key.json'));
    expect(stranger).toMatchObject({
      exitCode: EXIT.usage,
      err: expect.stringContaining('not signed by an operator') as string,
    });
  });

  it('`view-change` requests a leader change for the epoch and view that the cluster currently reports', async () => {
    expect((await override('view-change', '--server', server.url)).exitCode).toBe(EXIT.done);
    expect(heard.at(-1)).toEqual({ kind: 'members', command: { kind: 'view-change', epoch: 2, view: 7 } });
  });

  it('reports an error for an unknown protection level (strictness of threat response), and for a missing --node-id', async () => {
    expect((await override('level', 'huge')).err).toMatch(/minimal, standard, enhanced, maximum/);
    expect((await override('release')).err).toMatch(/--node-id/);
  });
});
