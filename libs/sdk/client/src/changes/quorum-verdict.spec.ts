import { RefusedRequest } from '../ask-members';
import { majorityVerdict } from './quorum-verdict';

const RESPONSES = {
  passes: () => Promise.resolve({ loses_quorum: false, warning: null }),
  warns: () => Promise.resolve({ loses_quorum: false, warning: 'no margin' }),
  refuses: () => Promise.resolve({ loses_quorum: true, warning: 'no quorum' }),
  malformed: () => Promise.resolve({ loses_quorum: true }),
  down: () => Promise.reject(new Error('no response')),
  unknown: () => Promise.reject(new RefusedRequest(404, 'NOT_FOUND', 'no such route')),
  silent: () => new Promise(() => undefined),
};
type Member = keyof typeof RESPONSES;
const verdictOf = (members: readonly Member[]) => majorityVerdict(members.map((member) => RESPONSES[member]()));

it.each<[readonly Member[], Member]>([
  [['refuses'], 'refuses'],
  [['refuses', 'passes', 'passes', 'passes'], 'passes'],
  [['refuses', 'passes', 'down', 'down'], 'passes'],
  [['passes', 'refuses', 'refuses', 'down'], 'refuses'],
  [['unknown', 'unknown', 'unknown', 'refuses'], 'refuses'],
  [['passes', 'warns', 'warns', 'down'], 'warns'],
  [['malformed', 'malformed', 'passes'], 'passes'],
  [['silent', 'passes', 'passes', 'passes'], 'passes'],
  [['silent', 'refuses', 'refuses', 'refuses'], 'refuses'],
])('the verdict of the members %j is that of a member that %s', async (members, expected) => {
  expect(await verdictOf(members)).toEqual(await RESPONSES[expected]());
});

it('fails if no member has checked the change', async () => {
  await expect(verdictOf(['down', 'malformed', 'unknown'])).rejects.toThrow('no response');
});
