import { numberFrom } from './number-from';

/** The seed of all random faults. `npm run soak` sets a fresh CONCORDAT_SEED, and the same value repeats its faults. */
export const SEED = numberFrom('CONCORDAT_SEED', 1);
