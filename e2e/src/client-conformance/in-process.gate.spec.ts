import { testSwarm } from '@concordat/client/testing';
import { describeClient } from './suite';

describe('the client with the in-process swarm', () => {
  describeClient(testSwarm);
});
