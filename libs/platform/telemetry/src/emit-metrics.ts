import { type ClosedCounter } from './closed-counter';
import { type Meters } from './meters';

const OUTCOMES = ['executed', 'failed', 'dropped'] as const;

/** Creates the counter of emitted calls. It is the only report of their outcome, because they get no response. */
export const createEmitCounter = ({ closed }: Pick<Meters, 'closed'>): ClosedCounter<(typeof OUTCOMES)[number]> =>
  closed(
    'api_emitted_calls_total',
    'Calls that NestJS services sent with `emit`, by outcome. `dropped` means that their queue was full.',
    'outcome',
    OUTCOMES,
  );
