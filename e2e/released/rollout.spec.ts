import { DirectLoad } from '../src/testing/direct-load';
import { expectAllThere } from '../src/testing/load';
import { RecordedSwarm } from '../src/testing/recorded-swarm';
import { programOf, RELEASES } from './builds';
import { replaceMember } from './upgrades';

const PAUSE_MS = 500;

const ROLLOUTS = RELEASES.filter(({ version }) => ['0.2.0', '0.5.0'].includes(version)).flatMap((release) =>
  ['pbft', 'hotstuff'].map((engine) => ({ ...release, engine })),
);

it.each(ROLLOUTS)(
  'migrates a running swarm of $version with $engine when a rollout replaces one member at a time',
  async ({ engine, ...release }) => {
    await using recorded = await RecordedSwarm.open({ release: release.name, engine, kind: 'crashed' });
    const { swarm } = recorded;
    const program = programOf(release, 'consensus-node');
    for (const member of swarm.members) {
      member.install(program);
      member.start();
    }
    await swarm.healthy();

    // Calls may fail during this rollout, but each decision that a member acknowledges must remain.
    const load = new DirectLoad(swarm.members, 1, PAUSE_MS);
    try {
      await load.more();
      for (const member of swarm.members) await replaceMember(member);
    } finally {
      await load.stop();
    }

    await recorded.expectStoredAtEachMember();
    for (const member of swarm.members) await expectAllThere(member, load.acknowledged);
    await recorded.expectUsable();
  },
);
