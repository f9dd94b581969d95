import { nativeHash } from '@concordat/crypto';
import { Committee, createEpochTable, nodeId } from '@concordat/protocol';
import { SwarmWatch } from './swarm-watch';

const members = [0, 1, 2, 3].map((at) => ({ nodeId: nodeId(`n${at}`), publicKey: new Uint8Array(32).fill(at + 1) }));
const committee = new Committee(createEpochTable({ members }), nativeHash);
const place = { epoch: 0, current_view: 3, current_leader: 'n3', executed_sequence: 9, view_changes_count: 3 };

/** Returns a watch over fake members that give the responses in `said`, and a record of its requests. */
function watchOf(said: readonly (object | undefined)[]) {
  const asked: (string | undefined)[] = [];
  const clock = { now: 0 };
  const watch = new SwarmWatch(
    (_, __, options) => {
      asked.push(options?.node);
      const answer = said[asked.length % said.length];
      return answer === undefined ? Promise.reject(new Error('silent')) : Promise.resolve(answer);
    },
    () => committee,
    () => clock.now,
  );
  return { watch, asked, clock };
}

it('the threat response service queries each member once for 1,000 concurrent status lookups, and again after a second', async () => {
  const { watch, asked, clock } = watchOf([place]);
  const places = await Promise.all(Array.from({ length: 1_000 }, () => watch.position()));
  expect(new Set(places.map((each) => each?.leader))).toEqual(new Set(['n3']));
  expect(asked).toHaveLength(4);
  clock.now = 1_000;
  await watch.position();
  expect(asked).toHaveLength(8);
});

it('the threat response service does not trust a view and leader that only one member reports', async () => {
  const lie = { ...place, current_view: 900, current_leader: 'n0' };
  expect(await watchOf([place, place, place, lie]).watch.position()).toMatchObject({ view: 3, leader: 'n3' });
  expect(await watchOf([place, undefined, undefined, lie]).watch.position()).toBeUndefined();
});
