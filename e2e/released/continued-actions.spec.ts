import { isServed } from '@concordat/protocol';
import { ENTRY_POINTS } from '../src/actions/entry-points';
import { passYear, upgradeSwarm, useOwnSwarm } from '../src/actions/lifetime-steps';
import { runTable, runTableAcrossMigration, type Table } from '../src/actions/run-table';
import {
  crashed,
  finished,
  finishedAndUnsure,
  granted,
  INTERRUPTED,
  RUNNING,
  STORED,
  UNIQUE_CALL_ID,
} from '../src/actions/scenarios';
import {
  addUpgradedReplica,
  approve,
  bankResponds,
  beginEffect,
  call,
  ends,
  markUnsure,
  pasteSettleCommand,
  reject,
  tickets,
  upgrade,
  use,
} from '../src/actions/steps';
import { type Release, RELEASES, rootOf } from './builds';

/** The release performs the steps before `upgrade`. After it, an adapter resumes the run that the release paused. */
const upgradesFrom = ({ version }: Release): Table => ({
  'a waiting call keeps its ticket': [call('waiting'), upgrade, call('waiting'), approve, call('ran'), tickets('done')],
  'an approved call runs without a second vote': [granted, upgrade, call('ran'), tickets('done')],
  'a rejected call stays rejected': [call('waiting'), reject('no'), upgrade, call('rejected'), tickets('refused')],
  'a finished call returns its stored result': [finished, upgrade, call(STORED), tickets('done')],
  'a finished call with a key returns its stored result on a local swarm': [
    use({ key: 'invoice-17', isLocal: true }),
    finished,
    upgrade,
    call(STORED),
    tickets('done'),
  ],
  'a finished call with a unique call id returns its stored result when the agent starts over': [
    use({ callId: UNIQUE_CALL_ID }),
    finished,
    upgrade,
    call(STORED, { startsOver: true }),
    tickets('done'),
  ],
  'a finished call is reported as done on an empty disk': [
    finished,
    upgrade,
    // The proxy of 0.3.0 kept the key of its fingerprints on the disk, so the ticket may be another tenant's.
    call({ all: 'done', proxy: version === '0.3.0' ? 'blocked' : 'done' }, { disk: 'empty' }),
    tickets('done'),
  ],
  'an interrupted call does not run again, and succeeds after it is settled': [
    use({ isLocal: true }),
    crashed,
    upgrade,
    call(INTERRUPTED),
    pasteSettleCommand('done'),
    call('done'),
    tickets('done'),
  ],
  'an interrupted call does not run again with an empty disk and another credential, session and cost': [
    crashed,
    markUnsure,
    upgrade,
    call('unsure', { disk: 'empty', token: 'renewed', session: 'next', cost: 20 }),
    tickets('unsure'),
  ],
});

const ON_OWN_SWARM: Table = {
  'waiting, rejected, finished and unsure actions continue in the newest protocol, also a year later': [
    useOwnSwarm,
    finishedAndUnsure,
    call('waiting', { value: 'rejected' }),
    reject('no'),
    call('waiting', { value: 'waiting' }),
    upgrade,
    upgradeSwarm,
    approve,
    call('ran', { value: 'waiting' }),
    call('rejected', { value: 'rejected' }),
    call(STORED, { losesResponse: true }),
    tickets('unsure', 'done', 'refused', 'done'),
    passYear,
    call('stored or done'),
    call('unsure', { value: 'off' }),
  ],
};

const retryWhileRunning = [use({ losesResponse: true }), granted, beginEffect, addUpgradedReplica, call(RUNNING)];

// Earlier releases have no wrapper, adapters or proxy.
describe.each(RELEASES.filter(({ protocol }) => protocol >= 3))('after an upgrade from release $version', (release) => {
  const title = 'a retry does not run while the release is running the effect';
  const root = (): string => rootOf(release);

  if (isServed(release.protocol))
    describe('of only the caller', () => {
      const steps = [...retryWhileRunning, bankResponds, ends('ran'), call(STORED), tickets('done')];
      runTable({ ...upgradesFrom(release), [title]: steps }, ENTRY_POINTS, root);
    });
  else
    describe('of the caller and the swarm, which migrates', () => {
      // The release's caller cannot report its outcome to the migrated swarm.
      const steps = [...retryWhileRunning, tickets('started')];
      runTableAcrossMigration({ ...upgradesFrom(release), [title]: steps }, ENTRY_POINTS, root);
    });

  describe('of the caller, the swarm and its protocol', () => runTable(ON_OWN_SWARM, ENTRY_POINTS, root));
});
