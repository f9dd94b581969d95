import { testDeterminism } from '../src/applications/determinism';
import { nodeBinary } from '../src/testing/node-binary';
import { NEWEST_RELEASE, programOf } from './builds';

/** During a rolling upgrade, members that are not yet upgraded still run on a Node.js that their release supports. */
const OLDER_NODES = ['20.20.2', '24.23.0'];

describe(`current members, and members of ${NEWEST_RELEASE.version} on an older Node.js`, () => {
  testDeterminism('pbft', {
    protocol: NEWEST_RELEASE.protocol,
    members: () =>
      OLDER_NODES.map((version) => ({
        version,
        node: nodeBinary(version),
        program: programOf(NEWEST_RELEASE, 'consensus-node'),
      })),
  });
});
