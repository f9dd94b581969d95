import { Ledger } from '@concordat/consensus';
import { nextEpochOf, OPERATOR, testLedger } from '@concordat/consensus/testing';
import { SWARM_ID } from '@concordat/protocol/testing';
import {
  Committee,
  createBatch,
  encodeEnvelopeBody,
  Epochs,
  portableHash,
  assembleEnvelope,
  type Epoch,
  type Millis,
  type NodeId,
  type Sequence,
  type View,
} from '@concordat/protocol';
import { sharingCommittee } from '../testing/swarm-key';
import { encodeKeyRequest } from './key-request';
import { STANDARD_MODULES } from '../standard-modules';
import { swarmKeyModule } from './module';

const executionVerifier = { verify: () => true, possesses: () => true, proves: () => true };
const dealing = encodeKeyRequest({
  kind: 'dealing',
  epoch: 0 as Epoch,
  part: 0,
  parts: 1,
  data: Uint8Array.of(1, 2, 3),
});

function batchOf(node: string) {
  const request = {
    value: dealing,
    category: 'swarm_key',
    priority: 'normal',
    proposer: '',
    metadata: new Uint8Array(0),
    expiresAt: 1000 as Millis,
  } as const;
  const signer = { kind: 'gateway', nodeId: node as NodeId, acceptedView: 0 as View } as const;
  const body = { signer, firstNonce: 1n, requests: [request] };
  return createBatch(portableHash, 1 as Millis, [
    assembleEnvelope(portableHash, body, encodeEnvelopeBody(body), new Uint8Array(64)),
  ]);
}

function ledgerOf(committee: Committee): Ledger {
  const epochs = new Epochs(portableHash, committee.table);
  return new Ledger({
    hash: portableHash,
    swarmId: SWARM_ID,
    epochs,
    committee,
    executionVerifier,
    modules: STANDARD_MODULES,
  });
}

it("the state machine stores a member's contribution to distributed key generation if the cluster is configured to have a threshold key", () => {
  const ledger = ledgerOf(sharingCommittee());
  const before = ledger.encode();
  expect([...ledger.execute(1 as Sequence, batchOf('n1')).outcomes]).toEqual([0]);
  expect([...ledger.execute(2 as Sequence, batchOf('n9')).outcomes]).toEqual([4]);
  expect(ledger.moduleView(swarmKeyModule)?.dealings).toEqual([{ dealer: 1, bytes: Uint8Array.of(1, 2, 3) }]);
  const restarted = ledgerOf(ledger.committee);
  restarted.restore(ledger.encode());
  expect(restarted.moduleView(swarmKeyModule)?.dealings).toEqual(ledger.moduleView(swarmKeyModule)?.dealings);
  expect(restarted.encode()).toEqual(ledger.encode());
  expect(ledger.encode().length).toBeGreaterThan(before.length);
});

it('the state machine rejects a contribution to distributed key generation if the cluster is configured without a threshold key', () => {
  const { table } = sharingCommittee();
  const members = table.members.map(({ bls: _, ...member }) => member);
  const ledger = ledgerOf(new Committee({ ...table, members, thresholdKey: false }, portableHash));
  expect([...ledger.execute(1 as Sequence, batchOf('n1')).outcomes]).toEqual([4]);
  expect(ledger.moduleView(swarmKeyModule)).toBeUndefined();
});

it('the state machine discards contributions to key generation when the next epoch starts', () => {
  const ledger = testLedger(sharingCommittee(4, { operators: [OPERATOR] }), STANDARD_MODULES);
  ledger.execute(1 as Sequence, batchOf('n1'));
  expect(ledger.moduleView(swarmKeyModule)?.dealings).toHaveLength(1);
  expect(nextEpochOf(ledger).moduleView(swarmKeyModule)?.dealings).toEqual([]);
});
