import { testDeterminism } from '../src/applications/determinism';
import { NEWEST_RELEASE, programOf } from './builds';

describe(`current members, and members of ${NEWEST_RELEASE.version}`, () => {
  testDeterminism('pbft', {
    protocol: NEWEST_RELEASE.protocol,
    program: () => programOf(NEWEST_RELEASE, 'consensus-node'),
  });
});
