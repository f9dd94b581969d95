import { attack, patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

/** Replaces a field of the signed statement by a constant of the same length. @param {string} field @param {string} constant */
const unsigned = (field, constant) => patch('protocol/messages/statement', field, constant);

/**
 * Mutants of the checks on signatures, certificates and membership that a message must pass before it is accepted.
 *
 * @type {readonly Mutant[]}
 */
export const VALIDITY = [
  {
    name: 'kind-not-signed',
    section: '6',
    rule: 'A signature for one message kind is invalid for any other kind.',
    patches: [
      unsigned(
        '.u8(MESSAGE_KINDS[statement.kind])\n    .u16(statement.sender)',
        '.u8(MESSAGE_KINDS.prepare)\n    .u16(statement.sender)',
      ),
    ],
    killers: [attack('a commit certificate with PREPARE signatures is rejected')],
  },
  {
    name: 'view-not-signed',
    section: '6',
    rule: 'A signature is valid only for its view.',
    patches: [
      unsigned(
        '.u16(statement.sender)\n    .u64(statement.epoch)\n    .u64(statement.view)\n    .u64(statement.sequence)\n    .digest(statement.digest)',
        '.u16(statement.sender)\n    .u64(statement.epoch)\n    .u64(0)\n    .u64(statement.sequence)\n    .digest(statement.digest)',
      ),
    ],
    killers: [test('protocol/certificates/certificates')],
  },
  {
    name: 'sequence-not-signed',
    section: '6',
    rule: 'A signature is valid only for its sequence.',
    patches: [
      unsigned(
        '.u16(statement.sender)\n    .u64(statement.epoch)\n    .u64(statement.view)\n    .u64(statement.sequence)\n    .digest(statement.digest)\n    .bytes();\n}',
        '.u16(statement.sender)\n    .u64(statement.epoch)\n    .u64(statement.view)\n    .u64(0)\n    .digest(statement.digest)\n    .bytes();\n}',
      ),
    ],
    killers: [test('protocol/certificates/certificates')],
  },
  {
    name: 'swarm-not-signed',
    section: '6',
    rule: 'A signature is valid only in its swarm.',
    patches: [unsigned('.digest(domain.swarmId)', '.digest(domain.tableHash)')],
    killers: [
      test(
        'crypto/message-verifier',
        'rejects an invalid message (a signature for another swarm) with the error code bad_signature',
      ),
    ],
  },
  {
    name: 'table-not-signed',
    section: '6',
    rule: "A signature is valid only under its epoch's member table.",
    patches: [unsigned('.digest(domain.tableHash)', '.digest(domain.swarmId)')],
    killers: [
      test(
        'crypto/message-verifier',
        'rejects an invalid message (a signature under another epoch table) with the error code bad_signature',
      ),
    ],
  },
  {
    name: 'strangers-admitted',
    section: '11',
    rule: 'Messages are accepted only from members of the epoch.',
    patches: [
      patch(
        'protocol/messages/validity',
        'if (committee.member(statement.sender) === undefined)',
        'if (committee.n === 0)',
      ),
    ],
    killers: [test('protocol/messages/validity')],
  },
  {
    name: 'other-epochs-admitted',
    section: '6',
    rule: 'A message from another epoch is rejected.',
    patches: [
      patch('protocol/messages/validity', 'if (statement.epoch !== committee.epoch) {', 'if (statement.epoch < 0) {'),
    ],
    killers: [test('protocol/messages/validity')],
  },
  {
    name: 'light-certificate',
    section: '2',
    rule: "A certificate's signers must have the weight of a quorum.",
    patches: [
      patch('protocol/certificates/quorum-signatures', 'if (weight < committee.quorumWeight) {', 'if (weight === 0) {'),
    ],
    killers: [
      attack('a commit certificate with only one signature is rejected'),
      attack('a VIEW-CHANGE does not count if its prepared certificate has no quorum'),
    ],
  },
  {
    name: 'forged-certificate',
    section: '2',
    rule: 'Every signature in a certificate is verified.',
    patches: [
      patch(
        'protocol/certificates/quorum-signatures',
        'if (!verify({ ...fields, epoch, sender }, signature)) {',
        'if (signature.length === 0) {',
      ),
    ],
    killers: [
      attack('a commit certificate with forged signatures is rejected'),
      attack('a VIEW-CHANGE does not count if its prepared certificate has signatures that its signers did not make'),
    ],
  },
  {
    name: 'unsigned-proposal-in-certificate',
    section: '3',
    rule: "A prepared certificate requires the leader's signature.",
    patches: [
      patch(
        'protocol/certificates/certificates',
        'return by.verifyStatement(proposal, leaderSignature)\n',
        'return leaderSignature.length >= 0\n',
      ),
    ],
    killers: [test('protocol/certificates/certificates')],
  },
  {
    name: 'unsigned-request',
    section: '9',
    rule: 'Only requests with a valid signature are decided.',
    patches: [
      patch('protocol/messages/validity', 'if (!context.verifyEnvelope(envelope))', 'if (envelope.bytes.length === 0)'),
    ],
    killers: [attack('get no vote if a request has an invalid signature')],
  },
  {
    name: 'decoded-envelope-beyond-limits',
    section: '11',
    rule: 'The limits of the current epoch also apply to an envelope that the gateway has already decoded.',
    patches: [patch('crypto/message-verifier', ' && isWithin(decoded, limits)', '')],
    killers: [
      test(
        'crypto/message-verifier',
        "applies this epoch's limits to an envelope that its caller has decoded with higher ones",
      ),
    ],
  },
  {
    name: 'verified-vote-vouches-for-forged-ones',
    section: '11',
    rule: 'The cache of verified votes includes the signature in its key.',
    patches: [patch('crypto/message-verifier', '${digest} ${textKey(signature)}`', '${digest}`')],
    killers: [test('crypto/message-verifier-certificates')],
  },
  {
    name: 'gateway-signs-for-others',
    section: '9',
    rule: "A gateway's envelope requires the signature of the member that it names.",
    patches: [
      patch(
        'crypto/message-verifier',
        'if (publicKey === undefined || !suite.verify(publicKey, signed, envelope.signature)) return false;',
        "if (publicKey === undefined || (envelope.signer.kind === 'client' && !suite.verify(publicKey, signed, envelope.signature))) return false;",
      ),
    ],
    killers: [
      test(
        'crypto/message-verifier',
        "rejects an invalid envelope (an envelope signed in another member's name) with the error code inauthentic_request",
      ),
    ],
  },
  {
    name: 'portable-certificate-unchecked',
    section: '9',
    rule: 'A portable certificate proves a quorum of COMMITs.',
    patches: [
      patch(
        'client/decisions/verify-decision',
        "must(failed === undefined, `${signed}: ${failed?.reason ?? ''}`);",
        '',
      ),
    ],
    killers: [test('client/decisions/verify-decision', 'needs a quorum by voting weight, not by number of signers')],
  },
  {
    name: 'part-of-the-batch-swapped',
    section: '10',
    rule: 'A batch that is sent with a certificate must match the certified digest.',
    patches: [
      patch(
        'protocol/messages/codec',
        'if ((batch?.digest ?? NULL_DIGEST) !== certificate.digest)',
        'if (certificate.digest.length === 0)',
      ),
    ],
    killers: [
      test('protocol/messages/codec.gate', 'rejects a decided message with a batch that is not the certified one'),
    ],
  },
  {
    name: 'leader-votes-twice',
    section: '3',
    rule: "A leader's PRE-PREPARE counts as its PREPARE, so a separate PREPARE from the leader is rejected.",
    patches: [
      patch(
        'protocol/messages/validity',
        'if (context.committee.leaderOf(message.view) === message.sender) {',
        'if (context.committee.n === 0) {',
      ),
    ],
    killers: [test('protocol/messages/validity')],
  },
];
