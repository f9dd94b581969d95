import { InvariantError, sequence, view, type CheckpointCertificate } from '@concordat/protocol';
import { Safety } from './hotstuff/safety';
import type { CertifiableVote } from './member/certifier';
import type { Components } from './member/components';
import { Context } from './member/context';
import { Installer } from './member/transfer/installer';
import { Agreement } from './pbft/agreement';
import { Slot } from './pbft/slot';
import { Slots } from './pbft/slots';
import { assertSlotVote } from './pbft/vote-invariants';
import { Driver, envelopeOf, LinearDriver } from './testing';

const componentsOf = ({ replica }: Driver) => (replica as unknown as { components: Components }).components;
const prepared = (backup: Driver, where = {}) => backup.prePrepare('A', where).prepare(2, 'A', where);
const decided = (backup: Driver, where = {}) => prepared(backup, where).commit(0, 'A', where).commit(2, 'A', where);
const giveUp = (backup: Driver) => backup.replica.step({ kind: 'giveUp', view: view(0), ...backup.moment });

/** Makes the next `drained` event change the member's state. */
function corrupt(backup: Driver, change: Partial<Context>) {
  const { context, engine } = componentsOf(backup);
  engine.propose = () => Object.assign(context, change);
  backup.drained();
}

/** For each assertion, a bug in the member and the events that expose it. */
const BUGS: Record<string, (backup: Driver) => unknown> = {
  'a vote must be inside the window': (backup) => {
    jest.spyOn(Agreement.prototype, 'admit').mockReturnValue(undefined);
    backup.prePrepare('A', { sequence: 9 });
  },
  'a batch must be logged before a vote for it': (backup) => {
    jest.spyOn(Slots.prototype, 'persistBatch').mockReturnValue();
    backup.prePrepare('A');
  },
  'only the leader may send a PRE-PREPARE': (backup) => {
    jest.spyOn(Context.prototype, 'leads', 'get').mockReturnValue(true);
    backup.submit(envelopeOf('A')).drained();
  },
  "a vote must be for the leader's proposal in its view": (backup) => {
    const slot = new Slot(sequence(1));
    slot.proposal = { ...backup.slotOf('A'), signature: new Uint8Array() };
    assertSlotVote(componentsOf(backup).context, slot, { kind: 'prepare', ...backup.slotOf('null') });
  },
  'a COMMIT must have a prepared certificate': (backup) => {
    jest.spyOn(Slot.prototype, 'prepareQuorum').mockReturnValue({ ...backup.certificate('A'), signatures: [] });
    backup.prePrepare('A');
  },
  'a VIEW-CHANGE must report every COMMIT after its checkpoint': (backup) => {
    jest.spyOn(Slots.prototype, 'preparedAbove').mockReturnValue([]);
    giveUp(prepared(backup));
  },
  "the lock on a block's grandparent must be logged before a vote for the block": () => {
    jest.spyOn(Safety.prototype, 'certified').mockReturnValue();
    const member = new LinearDriver(3).start();
    member.propose(...member.row(1, 2, 3));
  },
  'a certificate must consist of equal votes from distinct members': (backup) => {
    const votes = ['A', 'A', 'B'].map((name, from) => backup.signAs(from, { kind: 'commit', ...backup.slotOf(name) }));
    componentsOf(backup).context.certifier.certify(votes as CertifiableVote[]);
  },
  'an executed batch must be the one that its certificate names': (backup) => {
    prepared(backup);
    jest.spyOn(Slot.prototype, 'batchOf').mockReturnValue(backup.batch('B'));
    backup.commit(0, 'A').commit(2, 'A');
  },
  'execution must stop at the end of the epoch': (backup) => {
    decided(backup, { sequence: 2 });
    corrupt(backup, { certifiedBoundary: sequence(1) });
    decided(backup);
  },
  'a transferred state must be newer than the executed state': (backup) => {
    const { context, engine, checkpoints, reconfiguration } = componentsOf(backup);
    const state = { sequence: sequence(0), bytes: context.ledger.encode() };
    const certificate: CheckpointCertificate = {
      ...context.ledger.checkpoint(),
      sequence: sequence(0),
      signatures: [],
    };
    decided(backup);
    new Installer(context, engine, checkpoints, reconfiguration).install(certificate, state);
  },
  'a member must not return to an old view': (backup) => {
    giveUp(backup);
    corrupt(backup, { promisedView: view(0) });
  },
  'the stable checkpoint must not move back': (backup) => {
    corrupt(backup, { stable: sequence(4) });
    corrupt(backup, { stable: sequence(0) });
  },
};

describe('a replica with a bug', () => {
  afterEach(() => jest.restoreAllMocks());

  it.each(Object.entries(BUGS))('halts, because %s', (rule, expose) => {
    expect(() => expose(new Driver(1).start())).toThrow(new InvariantError(`invariant broken: ${rule}`));
  });
});
