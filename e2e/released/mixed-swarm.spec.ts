import { RELEASES } from './builds';
import { testRollingUpgrade } from './mixed-swarm';

const PAUSE_MS = 300;

describe.each(RELEASES)('a rolling upgrade from $version with pbft', (release) => {
  testRollingUpgrade(release, 'pbft');
});

describe.each(RELEASES)('a rolling upgrade from $version with hotstuff', (release) => {
  testRollingUpgrade(release, 'hotstuff');
});

describe.each(RELEASES.slice(-1))('a rolling upgrade from $version with pbft under light load', (release) => {
  testRollingUpgrade(release, 'pbft', PAUSE_MS);
});
