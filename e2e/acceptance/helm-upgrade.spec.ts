import { acceptUpgrade } from './acceptance';
import { Helm } from './deployments/helm';

acceptUpgrade(new Helm('upgrade'));
