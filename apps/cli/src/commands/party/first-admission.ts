import { poolCut, type Sponsor } from '@concordat/provisioning';
import { roundedSizeText } from '../../arguments/size';
import { type Output } from '../../output/output';

/** Says what the first admission of a swarm takes from the keys that nobody admitted. `cause` names that admission. */
export async function announcePoolCut(sponsor: Sponsor, cause: string, output: Output): Promise<void> {
  const cuts = await poolCut(sponsor);
  if (cuts.length === 0) return;
  const figures = cuts.map(({ resource, before, after, used }) => {
    const text = resource === 'bytes' ? roundedSizeText : String;
    return `${resource} from ${text(before)} to ${text(after)} (${text(used)} in use)`;
  });
  const message = `${cause} is the swarm's first, and turns on the default shares. They cut the pool of the keys that no party admitted to a quarter: ${figures.join(', ')}. No data is removed. To change that, run \`concordat client quota --pool --bytes SIZE\` or \`concordat client quota --defaults off\`.`;
  output.event({ event: 'pool_cut', cuts, message }, `note: ${message}`);
}
