import type { Traffic, TrafficParts } from '../workloads/traffic';
import type { ReadCounts } from './reach';
import type { ReadLog } from './read-log';
import { ReadStage } from './read-stage';
import { UnorderedReads } from './unordered-reads';

/** Serves and checks unordered reads. The readers belong to the workloads whose data they read. */
export class ReadTraffic implements Traffic<ReadCounts> {
  readonly intervalMs = 15;
  readonly isDone = true;
  readonly access: UnorderedReads;

  constructor({ cluster, random, hash }: TrafficParts, log: ReadLog) {
    this.access = new UnorderedReads(new ReadStage(cluster, random, hash), log);
  }

  get outcome(): ReadCounts {
    return this.access.stage.counts;
  }

  afterInterval(): void {
    this.access.tick();
  }

  finish(): void {
    this.access.checker.finish();
  }
}
