import { appendFileSync } from 'node:fs';
import { epochChainToJson } from '@concordat/client/internal';
import { nativeHash } from '@concordat/crypto';
import { type MemberSpec, type SupervisorSystem } from '@concordat/local-swarm';
import { FakeChild } from '@concordat/local-swarm/testing';
import { epoch, Epochs, swarmId } from '@concordat/protocol';
import { readGenesisFile, readMemberKey, type Lifetime } from '@concordat/tooling';
import { FakeServer } from '@concordat/tooling/testing';
import { decisionOf } from './decision';

/** The behaviour of the fake members. */
export interface FakeBehaviour {
  /**
   * Makes the members in `nodeIds` log `words` and exit immediately. This happens on the first `times` starts, or on
   * every start if `times` is not set.
   */
  readonly dies?: { readonly nodeIds: readonly string[]; readonly words: string; readonly times?: number };
  /** A line that each member writes to its log at startup. */
  readonly logs?: string;
  /** If set, members return this response to `propose?wait=true`, instead of a decision with a valid certificate. */
  readonly proposeAnswer?: object;
  /** The HTTP status of all responses to `propose`. */
  readonly proposeStatus?: number;
  /** The member that returns `proposeAnswer`. By default, all members do. */
  readonly proposeAnswerOf?: string;
}

/** A fake of the operating system functions that `up` uses. It starts no real processes. */
export class FakeSystem implements SupervisorSystem {
  readonly children: FakeChild[] = [];
  readonly guards: FakeChild[] = [];
  readonly watched = new Set<number>();
  readonly events: string[] = [];
  private readonly controller = new AbortController();

  constructor(private readonly behaviour: FakeBehaviour = {}) {}

  readonly spawnMember =
    () =>
    (spec: MemberSpec): FakeChild => {
      const { dies: all } = this.behaviour;
      const earlier = this.children.filter((child) => child.spec.nodeId === spec.nodeId).length;
      const dies = all?.nodeIds.includes(spec.nodeId) === true && earlier < (all.times ?? Infinity) ? all : undefined;
      const child = new FakeChild(spec, dies === undefined ? this.serve(spec) : Promise.resolve(undefined));
      this.children.push(child);
      if (this.behaviour.logs !== undefined) appendFileSync(spec.logFile, `${this.behaviour.logs}\n`);
      if (dies !== undefined) {
        appendFileSync(spec.logFile, `${dies.words}\n`);
        child.end(1, null);
      }
      return child;
    };

  readonly spawnGuard =
    () =>
    (spec: MemberSpec): FakeChild => {
      const child = new FakeChild(spec, Promise.resolve(undefined));
      this.guards.push(child);
      return child;
    };

  readonly startReaper = (): ReturnType<SupervisorSystem['startReaper']> => ({
    watch: (pid) => void this.watched.add(pid),
    forget: (pid) => void this.watched.delete(pid),
    close: () => void this.events.push('reaper closed'),
  });

  readonly startBroker = (): ReturnType<SupervisorSystem['startBroker']> =>
    Promise.resolve({
      url: 'nats://me:secret@127.0.0.1:1',
      repaired: [],
      stop: () => {
        this.events.push('broker stopped');
        return Promise.resolve();
      },
    });

  readonly lifetime = (): Lifetime => ({
    signal: this.controller.signal,
    onForceStop: () => undefined,
    end: () => void this.events.push('lifetime ended'),
  });

  /** Simulates Ctrl-C. */
  stop(): void {
    this.controller.abort();
  }

  private serve({ env, nodeId }: MemberSpec): Promise<FakeServer> {
    const genesisFile = env['GENESIS_FILE'] ?? '';
    const { proposeAnswer, proposeAnswerOf = nodeId } = this.behaviour;
    const answer = (): object => {
      const genesis = readGenesisFile(genesisFile);
      const keys = genesis.table.members.map((member) =>
        readMemberKey(genesisFile.replace('genesis.json', `${member.nodeId}/key.json`)),
      );
      const certificate = decisionOf(genesis, keys, { action: 'update_strategy' });
      return { proposal_id: certificate.proposal_id, status: 'decided', certificate };
    };
    return FakeServer.listen(
      {
        'GET /api/v1/health': () => ({ body: { status: 'healthy', node_id: nodeId, votes: true } }),
        'GET /readyz': () => ({ body: { ready: true, reasons: [] } }),
        'GET /api/v1/cluster/epochs': () => {
          const genesis = readGenesisFile(genesisFile);
          const epochs = new Epochs(nativeHash, genesis.table);
          return { body: epochChainToJson(epochs, swarmId(nativeHash, genesis), epoch(0), 1) };
        },
        'POST /api/v1/propose': () => ({
          status: this.behaviour.proposeStatus ?? 200,
          body: (proposeAnswerOf === nodeId ? proposeAnswer : undefined) ?? answer(),
        }),
      },
      Number(env['HTTP_PORT']),
    );
  }
}
