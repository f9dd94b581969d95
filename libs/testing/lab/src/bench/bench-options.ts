import { type SwarmForm } from '@concordat/local-swarm';

/** What to measure, and for how long. Each field is an option of `concordat lab bench`. */
export interface BenchOptions extends SwarmForm {
  readonly nodes: number;
  readonly scenario?: readonly string[];
  readonly runs: number;
  readonly durationS: number;
  readonly warmUpS: number;
  readonly clients?: number;
  readonly client?: boolean;
  readonly soak?: number;
  readonly watchers?: number;
  readonly edge?: boolean;
  readonly linkKbit?: number;
  readonly baseline: boolean;
  readonly dir: string;
}
