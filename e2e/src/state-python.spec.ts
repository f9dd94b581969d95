import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT, Swarm } from './testing/swarm';

const run = promisify(execFile);
const SCENE_MS = 240_000;

describe('the shared state in Python', () => {
  let swarm: Swarm;
  beforeAll(async () => {
    swarm = await Swarm.start({ checkpointInterval: 16 });
  });
  afterAll(() => swarm.stop());

  /** Runs a scenario of state-agents.py and returns its observations. */
  async function seen(scene: string, manner = 'signed'): Promise<unknown> {
    const env = { ...process.env, PYTHONPATH: join(ROOT, 'clients/python'), PYTHONDONTWRITEBYTECODE: '1' };
    const given = [scene, manner, swarm.folder, ...swarm.members.map(({ url }) => url)];
    const program = join(__dirname, 'testing/state-agents.py');
    return JSON.parse((await run('python3', [program, ...given], { env, timeout: SCENE_MS })).stdout);
  }

  describe.each(['signed', 'unsigned'])('with %s requests', (manner) => {
    it('writes, conditionally updates, lists and deletes keys', async () => {
      expect(await seen('keys', manner)).toEqual({
        conflict: ['CONFLICT', true, true],
        stale: 'CONFLICT',
        wrong: 'INVALID_FIELD',
        values: ['second', 'second'],
        large: true,
        pages: [true, 2],
        txns: [true, false, '1'],
        deleted: [1, 2],
        absent: null,
      });
    });

    it('watches new changes under a prefix, including the deletion of a key whose lease ends', async () => {
      expect(await seen('watch', manner)).toEqual({ changes: ['put a', 'put b', 'delete b'], same: true });
    });

    it('lets one of two threads hold a lock at a time', async () => {
      const refused = ['LOCK_TIMEOUT', 'LOCK_TIMEOUT', 'LOCK_TIMEOUT'];
      expect(await seen('locks', manner)).toEqual({ count: '6', rising: true, refused, leader: true, waiting: 0 });
    });
  });

  it('verifies proofs that a key has a value or is absent', async () => {
    expect(await seen('proven')).toEqual({ values: true, absent: null, branches: true, offline: true });
  });

  it('lets two processes write with the same signing key', async () => {
    expect(await seen('shared')).toEqual({ exits: [0, 0], keys: 11, stranger: 'NOT_PERMITTED' });
  });

  it('lets only an operator set namespaces and limits', async () => {
    const refused = ['NOT_PERMITTED', 'NOT_PERMITTED'];
    expect(await seen('operator')).toEqual({ refused, full: ['STATE_FULL', 'value_bytes', 3], limit: 65_536 });
  });

  it("renews a live holder's lease, and passes a killed holder's lock to the next waiter", async () => {
    expect(await seen('leases')).toEqual({ higher: true, lost: false, held: 1 });
  });
});
