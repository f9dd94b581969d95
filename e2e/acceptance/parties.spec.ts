import { acceptNewSwarm, acceptUpgrade } from './acceptance';
import { Parties } from './deployments/parties';

acceptNewSwarm(new Parties());
acceptUpgrade(new Parties());
