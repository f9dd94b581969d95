import { patch, test } from './build.mjs';

/** What follows from the table of operations. */
export const CALLS = [
  {
    name: 'readers-propose',
    section: '13.1',
    rule: 'A call over HTTP takes the role that the table gives it.',
    patches: [
      patch('service/api/api.module', '[routed(http), role]', "[routed(http), role === 'proposer' ? 'reader' : role]"),
    ],
    killers: [test('node/api/access', 'POST /api/v1/propose takes a proposer')],
  },
  {
    name: 'changes-asked-twice',
    section: '13.2',
    rule: 'A client hands a call that may have been taken to another member only where twice is the same as once.',
    patches: [patch('client/swarm/http-link', 'route.idempotent !== true', "verb === 'propose'")],
    killers: [test('client/swarm/http-link', 'are asked again only what does no harm twice')],
  },
  {
    name: 'envelope-certificate-believed',
    section: '9.8',
    rule: "A client verifies its envelope's certificate.",
    patches: [
      patch(
        'client/swarm/submitter',
        'committedBy } = await this.proofs.check(certificate, id)',
        'committedBy } = { committed_by: [] }',
      ),
    ],
    killers: [test('client/swarm/swarm-client', 'takes no certificate of an envelope that is changed')],
  },
  {
    name: 'decided-with-its-neighbour',
    section: '9.8',
    rule: 'The certificate of an envelope answers only the requests that were decided.',
    patches: [patch('client/swarm/swarm-client', 'proof?.certified.has(index) !== true', 'proof === undefined')],
    killers: [test('client/swarm/swarm-client', 'does not call a request decided because its neighbour is')],
  },
  {
    name: 'own-nonce-overtaken',
    section: '9.5',
    rule: "A client's unanswered requests stay within the window of nonces.",
    patches: [patch('client/swarm/send-window', 'oldest.first > spanMax', 'place.first > spanMax')],
    killers: [test('client/swarm/send-window', 'lets no more overtake an unanswered call than members remember')],
  },
  {
    name: 'nonce-on-hearsay',
    section: '7.3',
    rule: "An operator signs no second change, and no later nonce, on one member's word.",
    patches: [patch('cli/membership/asking', 'this.genesis.local === true', 'highest > 0')],
    killers: [test('cli/commands/membership', 'signs above a nonce of the future only when the operator says so')],
  },
];
