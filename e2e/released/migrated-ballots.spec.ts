import { join } from 'node:path';
import { connect, type SwarmClient } from '@concordat/client';
import { createKeyFile } from '@concordat/crypto';
import { genesisToJson } from '@concordat/protocol';
import { untilServed } from '../src/testing/recordings';
import { Swarm } from '../src/testing/swarm';
import { settledSequence } from '../src/testing/swarm-checks';
import { UPGRADE_TIMEOUTS } from '../src/testing/timeouts';
import { clientOf, programOf, RELEASES } from './builds';
import { replaceMember } from './upgrades';

const openBallot = ({ ballots, publicKey }: SwarmClient, question: string): Promise<string> =>
  ballots.open({ question, choices: ['yes', 'no'], secrecy: 'open', voters: [publicKey!], duration_ms: 3_600_000 });

// No recording has ballots.
it.each(RELEASES.slice(0, 1))('preserves a closed and an open ballot of release $version', async (release) => {
  await using cleanup = new AsyncDisposableStack();
  const program = programOf(release, 'consensus-node');
  const swarm = await Swarm.start({ program, protocol: release.protocol, environment: UPGRADE_TIMEOUTS });
  cleanup.defer(() => swarm.stop());
  const servers = swarm.members.map(({ url }) => url);
  const { privateKey } = createKeyFile(join(swarm.folder, 'voter.json'), 'ed25519');
  const options = { servers, genesis: genesisToJson(swarm.genesis), privateKey };

  const released = cleanup.adopt(await clientOf(release).connect(options), (client) => client.close());
  const closed = await openBallot(released, 'Before?');
  await settledSequence(swarm);
  await released.ballots.vote(closed, 'yes', { open: true });
  const outcome = await released.ballots.outcome(closed);
  const open = await openBallot(released, 'Across?');

  for (const member of swarm.members) await replaceMember(member);
  await untilServed(servers);

  const { ballots } = cleanup.adopt(await connect(options), (client) => client.close());
  expect(await ballots.outcome(closed)).toMatchObject({ ...outcome });
  await ballots.vote(open, 'no', { open: true });
  expect(await ballots.outcome(open)).toMatchObject({ holds: true, ballot: open });
  expect(swarm.members.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
});
