import { patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

/**
 * Mutants of the rules for the swarm key: which members hold shares, how the key is certified, and what it signs.
 *
 * @type {readonly Mutant[]}
 */
export const SWARM_KEY = [
  {
    name: 'strangers-deal',
    section: '9',
    rule: 'Only voting members take part in the generation of the swarm key.',
    patches: [
      patch(
        'modules/voting-signer',
        'member !== undefined && committee.isVoter(member) ? member',
        'member !== undefined ? member',
      ),
    ],
    killers: [test('modules/swarm-key/key-agreement')],
  },
  {
    name: 'deals-again',
    section: '9',
    rule: "Only a member's first dealing counts.",
    patches: [
      patch(
        'modules/swarm-key/key-agreement',
        'if (part !== draft.got || parts !== draft.parts || parts > DEALING_PARTS_MAX)',
        'if (parts > DEALING_PARTS_MAX)',
      ),
    ],
    killers: [test('modules/swarm-key/key-agreement')],
  },
  {
    name: 'claims-again',
    section: '9',
    rule: 'Each member may submit only one key claim.',
    patches: [patch('modules/swarm-key/key-agreement', 'if (this.claims.has(sender))', 'if (sender < 0)')],
    killers: [test('modules/swarm-key/key-agreement')],
  },
  {
    name: 'claim-unsigned',
    section: '9',
    rule: "A key claim requires its member's signature, so that others can verify it.",
    patches: [
      patch(
        'modules/swarm-key/key-agreement',
        'if (memberKey === undefined || !verify(memberKey, bytes, signature))',
        'if (memberKey === undefined || !verify(memberKey, bytes, signature) === undefined)',
      ),
    ],
    killers: [test('modules/swarm-key/key-agreement')],
  },
  {
    name: 'key-of-few',
    section: '9',
    rule: 'The swarm key is certified by a quorum of matching key claims.',
    patches: [
      patch(
        'modules/swarm-key/key-agreement',
        '!committee.isQuorum(same.map(([sender]) => sender))',
        '!committee.hasHonest(same.map(([sender]) => sender))',
      ),
    ],
    killers: [test('modules/swarm-key/key-agreement')],
  },
  {
    name: 'old-dealing-in-new-epoch',
    section: '9',
    rule: "A dealing from an earlier epoch does not use up its sender's dealing in the current epoch.",
    patches: [
      patch('modules/swarm-key/key-agreement', 'if (request.epoch !== committee.epoch)', 'if (request.epoch < 0)'),
    ],
    killers: [test('modules/swarm-key/key-agreement')],
  },
  {
    name: 'part-unchecked',
    section: '9',
    rule: "A partial signature is verified against its member's public key share.",
    patches: [
      patch(
        'node/swarm-key/swarm-signer',
        'if (this.isValidPart(index, message, signature))',
        'if (signature.length > 0)',
      ),
    ],
    killers: [test('node/swarm-key/key-ceremony', 'excludes a forged partial signature, and reports its sender')],
  },
  {
    name: 'compact-certificate-unchecked',
    section: '9',
    rule: 'A compact certificate requires a valid signature of the swarm key.',
    patches: [
      patch(
        'client/decisions/verify-compact',
        'const message = swarmDecisionBytes(domain, place.sequence, place.batchDigest);\n    if (!primitives.verifySwarmSignature(key.publicKey, message, signature))',
        'const message = swarmDecisionBytes(domain, place.sequence, place.batchDigest);\n    if (message.length === signature.length)',
      ),
    ],
    killers: [test('client/decisions/verify-compact', 'is rejected after any change to the certificate or the key')],
  },
];
