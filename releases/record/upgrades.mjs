import { Agents } from './agents.mjs';
import { ArchivedSwarm, withCleanup } from './archived-swarm.mjs';

/** @import { Release } from './archived-swarm.mjs' */

/** Writes each kind of data with the release that runs the swarm. @param {ArchivedSwarm} swarm @param {string} name */
async function write(swarm, name) {
  await withCleanup(async (cleanup) => {
    const agents = cleanup.adopt(await Agents.connect(swarm), (connected) => connected.close());
    if (swarm.acknowledged.paid.length === 0) await agents.setPolicy();
    await agents.writeAll(name);
    await swarm.decide({ by: name });
  });
}

/**
 * Records a swarm that the first release founded, and that each further one took to its own protocol.
 *
 * @param {readonly Release[]} releases
 * @param {string} engine
 * @param {string} file
 */
export async function recordUpgrades([founder, ...later], engine, file) {
  await withCleanup(async (cleanup) => {
    const swarm = cleanup.adopt(await ArchivedSwarm.found(founder, engine), (founded) => founded.remove());
    await write(swarm, founder.version);
    for (const release of later) {
      await swarm.run(release);
      for (const index of swarm.urls.keys()) {
        swarm.upgrade(index);
        await swarm.untilEpochIsSettled();
      }
      await write(swarm, release.version);
    }
    await swarm.kill();
    swarm.save(file);
  });
}

/**
 * Records a swarm that the first release founded and the last one runs. `member upgrade` is effective for two members,
 * so the swarm still has the founder's protocol.
 *
 * @param {readonly Release[]} releases
 * @param {string} engine
 * @param {string} file
 */
export async function recordHalfUpgrade(releases, engine, file) {
  await withCleanup(async (cleanup) => {
    const [founder] = releases;
    const newest = releases.at(-1);
    const swarm = cleanup.adopt(await ArchivedSwarm.found(founder, engine), (founded) => founded.remove());
    await write(swarm, founder.version);
    await swarm.run(newest);
    for (const index of [0, 1]) {
      swarm.upgrade(index);
      await swarm.untilEpochIsSettled();
    }
    await write(swarm, newest.version);
    await swarm.kill();
    swarm.save(file);
  });
}
