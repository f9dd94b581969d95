import { Ledger } from '../ledger';
import { Pool } from '../pool';
import { pacedFor } from '../replica-config';
import { Admission } from './admission';
import { CatchUp } from './transfer/catch-up';
import { Checkpoints } from './checkpoints';
import { Context } from './context';
import type { Engine } from './engine';
import { Executor } from './executor';
import { Installer } from './transfer/installer';
import { Reconfiguration } from './reconfiguration';
import { Relay } from './relay';
import type { ReplicaOptions } from './replica-options';
import { SnapshotFetch } from './transfer/snapshot-fetch';
import { Snapshots } from './transfer/snapshots';
import { StaleLogCheck } from './stale-log-check';
import { StateComparison } from './state-comparison';
import { Timeouts } from './timeouts';

/** Creates a member's engine. The engine uses `checkpoints` to read and advance the stable checkpoint. */
export type EngineFactory = (context: Context, checkpoints: Checkpoints) => Engine;

/** The components of a member in one epoch. They contain the protocol rules. */
export interface Components {
  readonly context: Context;
  readonly engine: Engine;
  readonly checkpoints: Checkpoints;
  readonly comparison: StateComparison;
  readonly executor: Executor;
  readonly reconfiguration: Reconfiguration;
  readonly snapshots: Snapshots;
  readonly snapshotFetch: SnapshotFetch;
  readonly catchUp: CatchUp;
  readonly admission: Admission;
  readonly relay: Relay;
  readonly staleLogCheck: StaleLogCheck;
}

/** Creates the components of a member and connects them. Does not apply the recovered data. */
export function createComponents(options: ReplicaOptions, engineOf: EngineFactory): Components {
  const context = createContext(options);
  const snapshots = new Snapshots(context);
  const checkpoints = new Checkpoints(context, snapshots);
  const comparison = new StateComparison(context, checkpoints);
  const engine = engineOf(context, checkpoints);
  const executor = new Executor(context, engine, checkpoints);
  const staleLogCheck = new StaleLogCheck(context, engine);
  const reconfiguration = new Reconfiguration(context, checkpoints, snapshots);
  const installer = new Installer(context, engine, checkpoints, reconfiguration);
  const snapshotFetch = new SnapshotFetch(context, (certificate, state) => {
    if (installer.install(certificate, state)) catchUp.onInstalled(certificate.sequence);
  });
  const catchUp = new CatchUp(context, engine.help, checkpoints, reconfiguration, snapshots, snapshotFetch, comparison);
  const relay = new Relay(context, engine.leaderPace);
  const admission = new Admission(context, executor, catchUp, relay);
  return {
    context,
    engine,
    checkpoints,
    comparison,
    executor,
    reconfiguration,
    snapshots,
    snapshotFetch,
    catchUp,
    admission,
    relay,
    staleLogCheck,
  };
}

function createContext(options: ReplicaOptions): Context {
  const { committee, self, epochs, nodeId, hash, replayFilter, addShares } = options;
  const config = pacedFor(committee.table, options.config);
  const pool = new Pool({ envelopesMax: config.poolEnvelopesMax, bytesMax: config.poolBytesMax, members: committee.n });
  const ledger = new Ledger(options);
  const { roundTripMs, isBusy, expectsPause, shortestRoundTripMs, idleMs } = options;
  const timeouts = new Timeouts(config, roundTripMs, isBusy, expectsPause, shortestRoundTripMs, idleMs);
  return new Context(committee, self, hash, config, pool, ledger, epochs, nodeId, replayFilter, addShares, timeouts);
}
