import { portableHash } from '../portable-hash';
import { sequence, view } from '../ids';
import { createSwarm, someDigest } from '../testing/swarm';
import { decodeFrame, decodePayload, encodeMessage } from './codec';
import { isRejection } from './rejection';

const stateDigest = someDigest('state');
const status = {
  kind: 'status',
  view: view(0),
  sequence: sequence(1),
  promisedView: view(0),
  stableSequence: sequence(0),
  oldestSequence: sequence(1),
  headDigest: someDigest('head'),
  slots: [],
  waiting: [],
  viewChangesHeld: [],
  unheard: [],
} as const;

describe('the state digest in a STATUS', () => {
  it.each([{}, { stateDigest }, { quietIntervalMs: 1_000 }, { quietIntervalMs: 1_000, stateDigest }])(
    'is decoded with the optional fields %j',
    (optional) => {
      const swarm = createSwarm();
      const message = swarm.signMessage(1, { ...status, ...optional });
      const frame = decodeFrame(encodeMessage(message), swarm.limits);
      expect(isRejection(frame) ? frame : decodePayload(portableHash, frame, swarm.limits)).toEqual(message);
    },
  );
});
