import { Envelope } from '../log/envelope';
import { merged } from '../merged';

/** Returns a copy of an envelope in which some fields no longer match its bytes. */
export const alteredEnvelope = (
  envelope: Envelope,
  changes: Partial<Pick<Envelope, 'id' | 'signer' | 'signature'>>,
): Envelope => new Envelope(merged(envelope, changes));
