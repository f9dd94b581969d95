import { RELEASES } from './builds';
import { testRollingUpgrade } from './mixed-swarm';

// mixed-swarm.gate.spec.ts covers the newest release with PBFT.
describe.each(RELEASES.slice(0, -1))('a rolling upgrade from $version with pbft', (release) => {
  testRollingUpgrade(release, 'pbft');
});

describe.each(RELEASES)('a rolling upgrade from $version with hotstuff', (release) => {
  testRollingUpgrade(release, 'hotstuff');
});
