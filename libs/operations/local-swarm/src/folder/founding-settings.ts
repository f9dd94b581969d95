import { ENGINES, type EngineName, faultsTolerated } from '@concordat/protocol';
import { normalizeSetting } from '@concordat/service/given';
import { usageError } from '@concordat/tooling';
import { defaultNodes, type SwarmForm } from './swarm-form';

/** The values of a new genesis that a member compares with its own settings. */
export interface FoundingSettings {
  readonly nodes: number;
  readonly f: number;
  readonly engine: EngineName;
  readonly weightedVoting: boolean;
}

/** The maximum number of members that `concordat up` creates. */
export const LOCAL_NODES_MAX = 100;

/** Returns a setting as the one of `values` that it names, or undefined if it is unset. Throws a CliError otherwise. */
function choiceIn<T extends string | number | boolean>(
  env: NodeJS.ProcessEnv,
  name: string,
  values: readonly T[],
  expected = values.join(' or '),
): T | undefined {
  const { text } = normalizeSetting(name, env[name]);
  const value = values.find((each) => String(each) === text.toLowerCase());
  if (value === undefined && text !== '') throw usageError(`${name} must be ${expected}, not ${JSON.stringify(text)}.`);
  return value;
}

function integerIn(env: NodeJS.ProcessEnv, name: string, min: number, max: number): number | undefined {
  const values = Array.from({ length: max - min + 1 }, (_, index) => min + index);
  return choiceIn(env, name, values, `an integer from ${min} to ${max}`);
}

/** Returns the value of an option, or else of the equivalent setting. Throws a CliError if the two differ. */
function agreed<T extends string | number>(
  [option, given]: readonly [string, T | undefined],
  [setting, set]: readonly [string, T | undefined],
): T | undefined {
  if (given !== undefined && set !== undefined && given !== set)
    throw usageError(`${option} is ${given}, but ${setting} is ${set}: omit one of the two.`);
  return given ?? set;
}

/**
 * Combines the options of a new local swarm with the members' settings in `env`, so that no default of the genesis
 * contradicts a setting. Throws a CliError if a setting is invalid, or if two explicit values conflict.
 */
export function foundingSettings(
  nodesOption: number | undefined,
  form: SwarmForm,
  env: NodeJS.ProcessEnv,
): FoundingSettings {
  const total = integerIn(env, 'TOTAL_NODES', 1, LOCAL_NODES_MAX);
  const faults = integerIn(env, 'BYZANTINE_THRESHOLD', 0, faultsTolerated(LOCAL_NODES_MAX));
  const engineSetting = choiceIn(env, 'CONSENSUS_PROTOCOL', Object.keys(ENGINES) as EngineName[]);
  const weightedVoting = choiceIn(env, 'WEIGHTED_VOTING', [true, false]) ?? false;
  const nodes = agreed(['--nodes', nodesOption], ['TOTAL_NODES', total]) ?? defaultNodes(faults);
  const f = faults ?? faultsTolerated(nodes);
  if (f > faultsTolerated(nodes)) {
    const source = nodesOption === undefined ? 'TOTAL_NODES' : '--nodes';
    throw usageError(
      `BYZANTINE_THRESHOLD is ${f}, which needs ${3 * f + 1} members, but ${source} is ${nodes}: change or omit one of the two.`,
    );
  }
  const engine = agreed(['--engine', form.engine], ['CONSENSUS_PROTOCOL', engineSetting]) ?? 'pbft';
  return { nodes, f, engine, weightedVoting };
}
