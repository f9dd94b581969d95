import { RecordedSwarm } from './testing/recorded-swarm';
import { ARCHIVES } from './testing/recordings';

it.each(ARCHIVES)(
  'the $kind swarm of release $release with $engine has all its data in a served protocol, and pays nothing twice',
  async (recording) => {
    await using recorded = await RecordedSwarm.open(recording);
    for (const member of recorded.swarm.members) member.start();
    await recorded.expectStoredAtEachMember();
    await recorded.expectUsable();
  },
);
