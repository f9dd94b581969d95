import { Envelope } from '../log/envelope';

/** Returns a copy of an envelope in which some fields no longer match its bytes. */
export const alteredEnvelope = (
  envelope: Envelope,
  changes: Partial<Pick<Envelope, 'id' | 'signer' | 'signature'>>,
): Envelope => new Envelope(Object.assign({}, envelope, changes));
