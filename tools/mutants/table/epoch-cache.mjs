import { patch, test } from './build.mjs';

const CACHE = 'client/epochs/epoch-cache';
const KNOWN = 'client/epochs/known-epochs';
const FILES = 'client/epochs/file-epoch-store';
const STORES = 'client/epochs/epoch-stores';
const PIN_TEST = test(KNOWN);

/** Mutants of the rules by which a client skips the epochs that an earlier client has verified. */
export const EPOCH_CACHE = [
  {
    name: 'epoch-record-any-table',
    rule: 'A record covers the newest member table.',
    patches: [patch(CACHE, '?.hash, hash,', '?.hash,')],
    killers: [test(KNOWN)],
  },
  {
    name: 'epoch-record-any-previous-table',
    rule: 'A record covers the member table before the newest.',
    patches: [patch(CACHE, 'epochs.of(previous)?.hash, ', '')],
    killers: [test(KNOWN)],
  },
  {
    name: 'epoch-record-any-state',
    rule: 'A record covers the state with which the newest epoch began.',
    patches: [patch(CACHE, ', start?.content.stateDigest', '')],
    killers: [test(KNOWN)],
  },
  {
    name: 'epoch-record-any-swarm',
    rule: 'A record is valid for one genesis.',
    patches: [patch(CACHE, '[swarmId, ', '[')],
    killers: [test(KNOWN)],
  },
  {
    name: 'epoch-record-any-pin',
    rule: 'A record is valid for one pin.',
    patches: [patch(CACHE, ', pin?.tableHash', '')],
    killers: [PIN_TEST],
  },
  {
    name: 'epoch-record-against-pin',
    rule: 'A chain that contradicts the pin is not recorded.',
    patches: [patch(KNOWN, 'pinError.missing !== undefined', 'true')],
    killers: [PIN_TEST],
  },
  {
    name: 'epoch-record-abandoned-chain',
    rule: 'A client that has followed another chain no longer uses the record.',
    patches: [patch(KNOWN, 'this.recorded = 0;', 'return;')],
    killers: [test(KNOWN)],
  },
  {
    name: 'epoch-record-any-past',
    rule: 'Skipped epochs must lead to the recorded one.',
    patches: [patch(KNOWN, 'all.newest.hash === hash', 'true')],
    killers: [test(KNOWN)],
  },
  {
    name: 'epoch-record-shared-file',
    rule: 'A record that others can write is ignored.',
    patches: [patch(FILES, 'isOwnerWritableOnly(stats) && ', '')],
    killers: [test(STORES)],
  },
  {
    name: 'epoch-record-shared-folder',
    rule: 'A record that others can replace is ignored.',
    patches: [patch(FILES, '.filter(isPrivateFolder)', '')],
    killers: [test(STORES)],
  },
].map((mutant) => ({ ...mutant, section: '14.9' }));
