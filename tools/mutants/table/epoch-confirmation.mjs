import { patch, test } from './build.mjs';

/** @param {string} name @param {string} rule @param {[string, string, string]} change @param {[spec: string, title?: string]} killer */
const mutant = (name, rule, [file, find, replace], [spec, title]) => ({
  name,
  section: '14.9',
  rule,
  patches: [patch(file, find, replace)],
  killers: [test(spec, title)],
});

const CONFIRMER = 'client/swarm/epoch-confirmer';
const CHANNEL = 'client/state/signed-channel';
const MEMBER = 'node/state/epoch-confirmations';

/** Mutants of the rules by which a client confirms that its epoch has not ended. */
export const EPOCH_CONFIRMATION = [
  mutant(
    'epoch-unconfirmed',
    'A client trusts f + 1 signatures only in an epoch that it has confirmed.',
    [CHANNEL, 'await this.confirmer.confirmed(limits, own);', ''],
    [
      CONFIRMER,
      "makes the client's read fail rather than return a forged value, if it answers at every member's address",
    ],
  ),
  mutant(
    'epoch-confirmed-by-few',
    'An epoch confirmation requires the signatures of a quorum.',
    ['shared-state/epoch-confirmation', 'committee.isQuorum(', 'committee.hasHonest('],
    [
      CONFIRMER,
      "makes the client's read fail rather than return a forged value, if it answers at every member's address",
    ],
  ),
  mutant(
    'epoch-confirmation-replayed',
    "A confirmation covers the client's nonce.",
    ['shared-state/epoch-confirmation', ', digestBytes(nonce))', ')'],
    [
      CONFIRMER,
      "makes the client's read fail rather than return a forged value, if it answers at every member's address",
    ],
  ),
  mutant(
    'epoch-confirmation-never-expires',
    'A confirmation expires, also while the machine is suspended.',
    ['client/swarm/moment', 'Date.now() - moment.wallMs', '0'],
    [CONFIRMER, 'cannot deceive a connected client with a response that arrives after the machine was suspended'],
  ),
  mutant(
    'epoch-learnt-too-late',
    'A response is verified again if the epoch confirmation reveals a newer epoch.',
    [CHANNEL, 'proofs.epochs.newest !== checkedBy', 'false'],
    [CONFIRMER, 'cannot deceive a client that learns the newer epoch only after the forged response'],
  ),
  mutant(
    'proven-read-of-ended-epoch',
    'A client rejects a proven read from an epoch that it knows has ended.',
    [CHANNEL, '!isOfNewestEpoch(proof, proofs.epochs)', 'false'],
    [CONFIRMER, 'rejects a proof from an epoch that has ended'],
  ),
  mutant(
    'pin-ignored',
    'A verifier with a pin rejects everything from an epoch before the pin.',
    ['client/epochs/epoch-pin', 'return pinned;', 'return epochs;'],
    [CONFIRMER, 'makes verifyDecision reject certificates of earlier epochs'],
  ),
  mutant(
    'member-confirms-past-boundary',
    "A member does not confirm an epoch after it has executed the epoch's boundary.",
    [MEMBER, 'executed >= boundary', 'executed > boundary'],
    [MEMBER],
  ),
  mutant(
    'member-confirms-ended-epoch',
    'A member does not confirm an epoch once it knows the next epoch.',
    [MEMBER, 'epochs.newest.epoch > committee.epoch', 'false'],
    [MEMBER],
  ),
];
