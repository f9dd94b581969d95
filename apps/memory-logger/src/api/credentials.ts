import { type EpochChainJson, epochChainToJson } from '@concordat/client/internal';
import { listedAppointment, type SignedAppointment, appoint } from '@concordat/guards';
import { type Epochs, type EpochTable, operatorThresholdOf, toBase64Url } from '@concordat/protocol';
import { type GuardIdentity } from '@concordat/service';

/** The data that shows an offline verifier that a key is a memory logger's. */
export interface Credentials {
  readonly appointment: SignedAppointment;
  readonly epochs?: EpochChainJson;
}

/**
 * Returns the logger's signed appointment, and the epoch chain up to the first member table that accepts the logger.
 * If the genesis accepts it, there is no chain.
 */
export function credentialsOf(
  { nodeId, swarmId, genesis, signer, appointment }: GuardIdentity,
  epochs: Epochs | undefined,
): Credentials {
  const accepts = (table: EpochTable): boolean =>
    listedAppointment(table, toBase64Url(signer.publicKey), 0) !== undefined ||
    (operatorThresholdOf(table) === 1 && table.operators.some((key) => toBase64Url(key) === appointment?.key));
  const changes = epochs?.all.findIndex(({ table }) => accepts(table)) ?? 0;
  return {
    // The formats require this field. Verifiers ignore it for a logger that the member table lists.
    appointment:
      appointment ?? appoint(swarmId, { nodeId, role: 'memory-logger', publicKey: signer.publicKey, until: 0 }, signer),
    ...(epochs && changes > 0 && { epochs: epochChainToJson(epochs, swarmId, genesis.table.epoch, changes) }),
  };
}
