import { acceptNewSwarm, acceptUpgrade } from './acceptance';
import { Up } from './deployments/up';

acceptNewSwarm(new Up());
acceptUpgrade(new Up());
