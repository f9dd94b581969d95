import { AFTER_ALL_EPOCHS, browserEpochStore, Proofs } from '@concordat/client/proofs';
import { portablePrimitives } from '@concordat/crypto/portable';
import { type Digest, genesisFromJson, swarmId as swarmIdOf } from '@concordat/protocol';
import {
  type AtRevision,
  createReadQuestion,
  FAILURES,
  isFailure,
  type Outcomes,
  type UnorderedRead,
  verifyReadResponse,
} from '@concordat/shared-state';
import { Refused } from '../../feed/requests';
import { isHandleOf } from '../model/credential';
import { ProblemError } from '../model/problems';
import type { Server } from './server';

/** The passkey with which a person has signed in. */
export interface Identity {
  readonly id: string;
  readonly name: string;
  readonly credentialId: string;
  readonly userHandle: string;
}

export interface Session extends Identity {
  readonly swarmId: Digest;
  readonly server: Server;
  /** Returns true if a party is a member in the epoch that signed the latest read. */
  hasParty(party: string): boolean;
  /** Resolves only with a result that a quorum has signed for this call. */
  read<R extends UnorderedRead>(read: R): Promise<AtRevision & Outcomes[R['op']]>;
}

const randomBytes = (length: number): Uint8Array => crypto.getRandomValues(new Uint8Array(length));

/** Fetches the genesis, and rejects unless it is that of the passkey's swarm. */
export async function openSession(server: Server, identity: Identity): Promise<Session> {
  const genesis = genesisFromJson((await server('get_approver_trust', { after: AFTER_ALL_EPOCHS })).genesis);
  const primitives = portablePrimitives(genesis.table.signatureScheme);
  const { hash, verifySignature: verify } = primitives;
  const swarmId = swarmIdOf(hash, genesis);
  if (!isHandleOf(swarmId, identity.userHandle)) throw new ProblemError('other_swarm');
  const proofs = new Proofs(
    { genesis, primitives, epochStore: browserEpochStore },
    async (after) => (await server('get_approver_trust', { after })).epochs,
  );

  // A quorum's signatures of the question's nonce also show that their epoch has not ended (Spec §14.10).
  async function read<R extends UnorderedRead>(request: R): Promise<AtRevision & Outcomes[R['op']]> {
    const question = createReadQuestion([request], randomBytes, identity.id);
    const response = await server('read_as_approver', question);
    await proofs.reach(response.epoch);
    const basis = { hash, verify, swarmId, committee: proofs.epochs.newest };
    const result = verifyReadResponse(basis, question, response)?.[0];
    if (result === undefined) throw new ProblemError('unverified');
    if (isFailure(result)) throw new Refused(FAILURES[result.error], `cannot read ${request.op}`, result.error);
    return result as AtRevision & Outcomes[R['op']];
  }
  const hasParty = (party: string): boolean =>
    proofs.epochs.newest.table.members.some(({ nodeId }) => nodeId === party);
  return { ...identity, swarmId, server, read, hasParty };
}
