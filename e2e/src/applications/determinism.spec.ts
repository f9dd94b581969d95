import { testDeterminism } from './determinism';

describe.each(['pbft', 'hotstuff'] as const)('%s members in different time zones and locales', (engine) => {
  testDeterminism(engine);
});
