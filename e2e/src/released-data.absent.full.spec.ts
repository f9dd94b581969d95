import { until } from '@concordat/until';
import { signersOf } from './testing/certificates';
import { RecordedSwarm } from './testing/recorded-swarm';
import { ARCHIVES, RECORDINGS } from './testing/recordings';

it.each([...RECORDINGS, ...ARCHIVES])(
  'the $kind swarm of release $release with $engine has all its data without its first member, which later catches up',
  async (recording) => {
    await using recorded = await RecordedSwarm.open(recording);
    const { swarm } = recorded;
    const absent = swarm.member(0);
    for (const member of swarm.members.slice(1)) member.start();
    await recorded.expectStoredAtEachMember();

    absent.start();
    await recorded.expectStoredAtEachMember();
    // Each quorum now needs the member that has returned.
    await swarm.member(1).end('SIGKILL');
    expect(signersOf(await until('the others decide', () => absent.decide('returned')))).toContain(absent.name);
    await recorded.expectUsable();
  },
);
