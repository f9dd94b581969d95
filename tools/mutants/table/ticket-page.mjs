import { patch, test } from './build.mjs';

/** Mutants of the rules for voting on the live page. */
export const TICKET_PAGE = [
  {
    name: 'page-signs-servers-digest',
    section: '15',
    rule: 'The live page signs the digest of the action that it displays, not the digest that the server sent.',
    patches: [
      patch('dashboard/model/shown-action', 'return { id, kind,', 'return { digest: ticket.digest, id, kind,'),
      patch('dashboard/voter', 'digest: actionDigest(action),', 'digest: action.digest,'),
    ],
    killers: [test('dashboard/voter')],
  },
  {
    name: 'page-hands-in-anything',
    section: '15',
    rule: "The live page's server submits only votes on tickets.",
    patches: [patch('service/page/page-tickets', 'requests.every(isVote)', 'requests.some(isVote)')],
    killers: [test('service/page/page-tickets')],
  },
];
