import { RELEASE_BEFORE_SWITCH } from '../released/builds';
import { acceptUpgrade } from './acceptance';
import { Parties } from './deployments/parties';
import { Up } from './deployments/up';

// The other suites upgrade from the newest release, which may already have this version's protocol.

describe('`concordat up`', () => acceptUpgrade(new Up(), RELEASE_BEFORE_SWITCH));
describe('four parties', () => acceptUpgrade(new Parties(), RELEASE_BEFORE_SWITCH));
