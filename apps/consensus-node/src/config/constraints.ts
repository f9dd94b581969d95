import { type SettingProblem } from '@concordat/service';
import { type LocalSettings } from './settings';

type NumericName = { [K in keyof LocalSettings]: LocalSettings[K] extends number ? K : never }[keyof LocalSettings];

/** A limit that one setting puts on another. */
interface Constraint {
  readonly lower: NumericName;
  readonly upper: NumericName;
  /** The least value of `upper` is `factor * lower + margin`. */
  readonly factor: number;
  readonly margin: number;
  /**
   * Completes "`lower` must be ... `upper`". Without it, the constraint is only a recommendation: an explicit `lower`
   * raises the default of `upper`, and all other combinations stay as they are.
   */
  readonly rule?: string;
}

const AT_MOST = { factor: 1, margin: 0 };
/** A disconnected member must miss several heartbeats before it requests a view change. */
const BELOW_A_THIRD = { factor: 3, margin: 1 };

const CONSTRAINTS: readonly Constraint[] = [
  { lower: 'VIEW_CHANGE_TIMEOUT_MS', upper: 'VIEW_CHANGE_TIMEOUT_MAX_MS', ...AT_MOST, rule: 'at most' },
  { lower: 'STATUS_INTERVAL_MS', upper: 'PHASE_TIMEOUT_MS', ...BELOW_A_THIRD },
  { lower: 'IDLE_STATUS_INTERVAL_MS', upper: 'PHASE_TIMEOUT_MS', ...BELOW_A_THIRD, rule: 'less than a third of' },
  { lower: 'EAGER_DEPTH', upper: 'PIPELINE_DEPTH', ...AT_MOST },
];

/**
 * Returns the settings with each default moved as far as an explicit setting requires. A profile's values are defaults
 * too. Appends to `problems` only if two explicit settings conflict.
 */
export function withFollowingDefaults(
  parsed: Partial<LocalSettings>,
  explicit: ReadonlySet<string>,
  problems: SettingProblem[],
): Partial<LocalSettings> {
  const settings = { ...parsed };
  for (const { lower, upper, factor, margin, rule } of CONSTRAINTS) {
    const low = settings[lower];
    const high = settings[upper];
    if (low === undefined || high === undefined || factor * low + margin <= high) continue;
    const least = factor * low + margin;
    const most = Math.floor((high - margin) / factor);
    if (explicit.has(lower) && !explicit.has(upper)) settings[upper] = least;
    else if (rule === undefined) continue;
    else if (!explicit.has(lower)) settings[lower] = most;
    else
      problems.push({
        key: lower,
        message: `is ${low}, but must be ${rule} ${upper}, which is ${high}: change or unset one of the two`,
      });
  }
  return settings;
}
