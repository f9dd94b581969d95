import { NEWEST_RELEASE } from './builds';
import { testRollingUpgrade } from './mixed-swarm';

const PAUSE_MS = 300;

describe(`a rolling upgrade from ${NEWEST_RELEASE.version}`, () => {
  describe('with pbft', () => testRollingUpgrade(NEWEST_RELEASE, 'pbft'));
  describe('with hotstuff', () => testRollingUpgrade(NEWEST_RELEASE, 'hotstuff'));
  describe('with pbft under light load', () => testRollingUpgrade(NEWEST_RELEASE, 'pbft', PAUSE_MS));
});
