import { patch, test } from './build.mjs';

/** Mutants of the rules for API calls: roles, retries and the verification of responses. */
export const CALLS = [
  {
    name: 'readers-propose',
    section: '13.1',
    rule: 'An HTTP call requires the role that the table of operations specifies.',
    patches: [patch('service/api/permissions', '), each]', "), each.role === 'proposer' ? { role: 'reader' } : each]")],
    killers: [test('node/api/access')],
  },
  {
    name: 'changes-asked-twice',
    section: '13.2',
    rule: 'A client retries a call with an unknown outcome at another member only if the call is idempotent.',
    patches: [patch('client/swarm/links/http-link', 'route.idempotent !== true', "endpoint === 'propose'")],
    killers: [test('client/swarm/links/http-link')],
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
    killers: [
      test(
        'client/swarm/swarm-client',
        'fetches the certificate again if the one in the submit response was tampered with',
      ),
    ],
  },
  {
    name: 'decided-with-its-neighbour',
    section: '9.8',
    rule: "An envelope's certificate proves only those of its requests that were decided.",
    patches: [patch('client/swarm/proposals', 'proof?.certified.has(index) !== true', 'proof === undefined')],
    killers: [
      test(
        'client/swarm/swarm-client',
        'reports an expired request as expired, although another request in the same signed batch was decided',
      ),
    ],
  },
  {
    name: 'own-nonce-overtaken',
    section: '9.5',
    rule: "A client keeps all its pending requests within the members' nonce window.",
    patches: [patch('client/swarm/send-window', 'oldest.first > spanMax', 'call.first > spanMax')],
    killers: [test('client/swarm/send-window')],
  },
  {
    name: 'nonce-on-hearsay',
    section: '7.3',
    rule: "Members' keys do not sign a change again with a higher nonce because of one member's response.",
    patches: [
      patch(
        'tooling/quorum-request',
        'if (highest === undefined) throw refusal;',
        'if (highest === undefined) throw refusal; if (highest > 0) return requestAsQuorum(checked, { ...settings, nonceAbove: highest });',
      ),
    ],
    killers: [
      test(
        'cli/commands/membership/membership',
        "are rejected if the members' last nonce is a future timestamp, and succeed once --nonce-above selects a higher nonce",
      ),
    ],
  },
  {
    name: 'client-writes-in-unserved-protocol',
    section: '14',
    rule: 'A client sends no write in an epoch whose protocol is not served.',
    patches: [patch('client/swarm/served-protocol', 'isServed(this.parts.proofs.epochs.newest.table)', 'true')],
    killers: [test('client/swarm/served-protocol')],
  },
];
