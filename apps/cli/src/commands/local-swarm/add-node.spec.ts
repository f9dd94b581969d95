import { ControlServer } from '@concordat/local-swarm';
import { temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../../testing/captured';

describe('concordat member add-node --detach', () => {
  const folder = temporaryFolder();
  let server: ControlServer;

  beforeAll(async () => {
    server = await ControlServer.listen(folder.path);
    server.open({
      natsUrl: 'nats://127.0.0.1:4222',
      nodeIds: ['node-0', 'node-1'],
      detour: () => Promise.reject(new Error('nobody is to be rerouted')),
      replace: () => Promise.reject(new Error('nobody is to be replaced')),
      add: (nodeId) =>
        nodeId === 'taken'
          ? Promise.reject(new Error('taken is there already'))
          : Promise.resolve({ node_id: nodeId ?? 'node-4', epoch: 1, url: 'http://127.0.0.1:1', pid: 7 }),
      page: { parse: () => undefined, handle: () => Promise.reject(new Error('there is no page')) },
    });
  });
  afterAll(async () => {
    await server.close();
    folder.remove();
  });

  it('adds a member with the requested or the next free id, and reports an id that is taken', async () => {
    const add = (...args: string[]) => run(['member', 'add-node', '--detach', '--data', folder.path, ...args]);
    expect(await add()).toMatchObject({
      exitCode: 0,
      out: expect.stringContaining('node-4 is a voting member from epoch 1') as string,
    });
    expect((await add('--node-id', 'helper')).out).toContain('helper is a voting member from epoch 1');
    expect(await add('--node-id', 'taken')).toMatchObject({
      ...{ exitCode: 1, out: '', err: expect.stringContaining('taken is there already') as string },
    });
  });
});
