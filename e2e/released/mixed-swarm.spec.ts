import { NEWEST_RELEASE, RELEASE_BEFORE_SWITCH, RELEASES } from './builds';
import { testRollingUpgrade } from './mixed-swarm';

const PAUSE_MS = 300;
const RECENT = [RELEASE_BEFORE_SWITCH, NEWEST_RELEASE];

describe.each(RELEASES)('a rolling upgrade from $version with pbft', (release) => {
  testRollingUpgrade(release, 'pbft');
});

describe.each(RELEASES)('a rolling upgrade from $version with hotstuff', (release) => {
  testRollingUpgrade(release, 'hotstuff');
});

describe.each(RECENT)('a rolling upgrade from $version with pbft under light load', (release) => {
  testRollingUpgrade(release, 'pbft', PAUSE_MS);
});
