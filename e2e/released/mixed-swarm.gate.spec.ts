import { RELEASES } from './builds';
import { testRollingUpgrade } from './mixed-swarm';

describe.each(RELEASES.slice(-1))('a rolling upgrade from $version with pbft', (release) => {
  testRollingUpgrade(release, 'pbft');
});
