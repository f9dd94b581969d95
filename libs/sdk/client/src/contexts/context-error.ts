import { SwarmError } from '../swarm/errors';

/** No swarm is selected, or the selected context or one of its files cannot be used. */
export class ContextError extends SwarmError {
  constructor(
    message: string,
    readonly code: 'INVALID_CONTEXT' | 'NO_CONTEXT' | 'OTHER_SWARM' = 'INVALID_CONTEXT',
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}
