import { readFileSync } from 'node:fs';
import {
  createAccessPolicy,
  type Environment,
  permissionsOf,
  openBroker,
  type ServiceConfig,
} from '@concordat/service';
import { type LocalOperator, readLocalOperator } from '../api/local-operator';
import { loadSettings } from '../config/load-settings';
import { type NodeSettings, settleSettings } from '../config/swarm-settings';
import { readSwarm, type SwarmIdentity } from '../identity/read-swarm';

/** The validated configuration of a node. */
export interface NodeConfig extends ServiceConfig {
  readonly settings: NodeSettings;
  readonly identity: SwarmIdentity;
  /** Signs membership changes for callers on this machine. Set only in local swarms. */
  readonly operator: LocalOperator | undefined;
}

/** Reads the settings, the identity and the access policy. Throws one SettingsError that lists all problems. */
export function configure(env: Environment): NodeConfig {
  const loaded = loadSettings(env, (path) => readFileSync(path));
  const { genesis, identity, problems: found } = readSwarm(loaded);
  const problems = [...found];
  const accessPolicy = createAccessPolicy(loaded.settings, permissionsOf('member'), problems);
  const broker = openBroker(loaded.settings, problems);
  const { LOCAL_OPERATOR_KEY_FILE: file } = loaded.settings;
  const operator = file && genesis ? readLocalOperator(file, genesis, problems) : undefined;
  const settings = settleSettings(loaded, genesis?.table, problems);
  if (identity === undefined) throw new RangeError('valid settings must name a genesis and a key');
  return {
    name: 'consensus-node',
    swarm: identity.genesis.swarm,
    nodeId: identity.nodeId,
    common: settings.local,
    accessPolicy,
    broker: { ...broker, pingIntervalMs: settings.local.NATS_PING_INTERVAL_MS },
    settings,
    identity,
    operator,
  };
}
