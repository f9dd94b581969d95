import { type Problem } from '@concordat/service';
import { POOL, sharesOfMembers, shareUse } from '@concordat/shared-state';
import { type MemberPort } from './member-port';

/** The alert ShareNearlyFull has the same threshold. */
export const NEARLY_FULL_PERCENT = 80;

/** Reports the shares that are nearly full. A message has no current figure, because each new message is logged. */
export const shareProblems = ({ shared, committee }: Pick<MemberPort, 'shared' | 'committee'>): Problem[] =>
  shareUse(sharesOfMembers(shared.view.clients, committee.table))
    .filter(({ ratio }) => ratio > NEARLY_FULL_PERCENT / 100)
    .map(({ holder, resource }) => ({
      code: 'share_nearly_full',
      message: `${holder === POOL ? 'the pool of keys that no party admitted' : `the party ${holder}`} uses more than ${NEARLY_FULL_PERCENT} % of its share of ${resource}: see \`concordat state quota\``,
    }));
