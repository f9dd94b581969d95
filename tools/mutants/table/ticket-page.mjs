import { patch, test } from './build.mjs';

/** Mutants of the rules for voting and browsing on the live page. */
export const TICKET_PAGE = [
  {
    name: 'page-signs-servers-digest',
    section: '15',
    rule: 'The live page signs the digest of the action that it displays, not the digest that the server sent.',
    patches: [
      patch('dashboard/model/shown-action', 'return { id, kind,', 'return { digest: ticket.digest, id, kind,'),
      patch('dashboard/voter', 'digest: digestOf(action),', 'digest: action.digest,'),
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
  {
    name: 'page-value-hides-characters',
    section: '14',
    rule: "The live page marks the invisible characters of a key's value.",
    patches: [patch('dashboard/model/value-text', 'markedText(value)', 'value')],
    killers: [test('dashboard/model/value-text')],
  },
  {
    name: 'page-value-rounds-numbers',
    section: '14',
    rule: 'The live page changes only white space when it indents a JSON value.',
    patches: [patch('dashboard/model/value-text', 'text.matchAll', 'JSON.stringify(JSON.parse(text)).matchAll')],
    killers: [test('dashboard/model/value-text')],
  },
  {
    name: 'page-code-hides-in-comment',
    section: '19',
    rule: "The live page begins a new line of an application's code wherever JavaScript does.",
    patches: [patch('dashboard/model/value-text', "'$&\\n'", "'$&'")],
    killers: [test('dashboard/model/value-text')],
  },
];
