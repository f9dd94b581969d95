import { RELEASES } from './builds';
import { testRollingUpgrade } from './mixed-swarm';

describe.each(RELEASES)('a rolling upgrade from $version with pbft', (release) => {
  testRollingUpgrade(release, 'pbft');
});

describe.each(RELEASES)('a rolling upgrade from $version with hotstuff', (release) => {
  testRollingUpgrade(release, 'hotstuff');
});
