import { randomBytes, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SwarmClient } from '@concordat/client';
import { nativeHash } from '@concordat/crypto';
import { type EngineName } from '@concordat/protocol';
import { DecisionStore, measureFolder } from '@concordat/storage';
import { metric } from '../../../e2e/src/testing/metrics';
import { ROOT } from '../../../e2e/src/testing/swarm';
import { agreed, enginesOf, withSwarm } from './measured-swarm';

const ERROR_MAX = 0.2;
const LIMIT_MEBIBYTES = 32;

interface Workload {
  readonly name: string;
  /** The row of the page's table that gives the cost of one request. */
  readonly request: string;
  readonly valueBytes: number;
  readonly call: (client: SwarmClient, value: string) => Promise<unknown>;
  readonly clients?: number;
  /** By default, the client generates a key. */
  readonly key?: 'none' | 'loaded';
  readonly requestsPerEnvelope?: number;
  readonly envelopesPerCall?: number;
}

const decide: Workload['call'] = (client, value) => client.decide(value);
const put: Workload['call'] = ({ state }, value) => state.put('key', value);
const PROPOSALS = { request: 'Bytes per proposal', valueBytes: 200, call: decide };
const STATE = { request: 'Bytes per shared-state request', call: put };
const WORKLOADS: readonly Workload[] = [
  { ...PROPOSALS, name: 'proposals without a key', key: 'none' },
  { ...PROPOSALS, name: 'proposals of 20 clients', clients: 20 },
  { ...PROPOSALS, name: 'envelopes of 50 proposals', requestsPerEnvelope: 50 },
  { ...STATE, name: 'puts of 100 B', valueBytes: 100 },
  { ...STATE, name: 'puts of 20 B with a loaded key', valueBytes: 20, key: 'loaded' },
  { ...STATE, name: 'puts of 10 kB', valueBytes: 10_000 },
  {
    ...STATE,
    name: 'locks and releases',
    valueBytes: 0,
    envelopesPerCall: 2,
    call: async ({ state }) => (await state.lock(randomUUID().slice(0, 8))).release(),
  },
];

/** Reads a figure from the page itself, so that the page cannot differ from the prediction that is checked. */
function documented(row: string, engine: EngineName): number {
  const lines = readFileSync(join(ROOT, 'docs/operating/capacity.md'), 'utf8').split('\n');
  const cell = lines.find((line) => line.startsWith(`| ${row}`))?.split('|')[engine === 'pbft' ? 2 : 3];
  if (cell === undefined) throw new Error(`capacity.md has no table row "${row}"`);
  return Number.parseFloat(cell.replace(',', ''));
}

/** Returns the size of a stopped member's decisions and index. Opening the index moves its buffer into a table. */
async function historyBytes(folder: string): Promise<number> {
  await (await DecisionStore.open({ folder, hash: nativeHash })).close();
  const { decisionBytes, indexBytes } = await measureFolder(folder);
  return decisionBytes + indexBytes;
}

interface Row {
  readonly workload: string;
  readonly predicted: number;
  readonly measured: number;
}

const growth = (engine: EngineName, workload: Workload, calls: number): Promise<Row[]> =>
  withSwarm({ engine, timeouts: 'generous' }, async (swarm, connectClient) => {
    const {
      name,
      request,
      valueBytes,
      call,
      key,
      clients = 1,
      requestsPerEnvelope = 1,
      envelopesPerCall = 1,
    } = workload;
    const rounds = clients === 1 ? calls : Math.ceil(calls / 4);
    const options = {
      none: { genesis: undefined, unverified: true, swarm: swarm.genesis.swarm },
      loaded: { privateKey: swarm.operator.privateKey },
    };
    const connected: SwarmClient[] = [];
    while (connected.length < clients) connected.push(await connectClient(key && options[key]));
    const caller = async (client: SwarmClient): Promise<void> => {
      const send = (): Promise<unknown> => call(client, randomBytes(valueBytes / 2).toString('hex'));
      for (let round = 0; round < rounds; round++) await Promise.all(Array.from({ length: requestsPerEnvelope }, send));
    };
    await Promise.all(connected.map(caller));
    const sequences = await agreed(swarm.members, (member) => metric(member, 'consensus_executed_sequence'));
    await swarm.member(1).end('SIGTERM');
    const folder = join(swarm.folder, swarm.member(1).name, 'data');
    const envelopes = clients * rounds * envelopesPerCall;
    // How many concurrent envelopes share a batch depends on the machine, so the page takes that number from a metric.
    const expectedSequences = clients === 1 ? envelopes * documented('Sequences per envelope', engine) : sequences;
    const requestBytes =
      documented(request, engine) + valueBytes + (key === 'loaded' ? documented('Extra bytes', engine) : 0);
    const envelopeBytes = documented('Bytes per envelope', engine) + requestsPerEnvelope * requestBytes;
    const predicted = expectedSequences * documented('Bytes per sequence', engine) + envelopes * envelopeBytes;
    return [{ workload: name, predicted, measured: await historyBytes(folder) }];
  });

/** Writes twice the size limit, and reports the smallest and largest size of a directory in the last third. */
const plateau = (engine: EngineName): Promise<Row[]> =>
  withSwarm(
    { engine, timeouts: 'generous', environment: { RETAIN_MEBIBYTES: String(LIMIT_MEBIBYTES) } },
    async (swarm, connectClient) => {
      const client = await connectClient();
      const limitBytes = LIMIT_MEBIBYTES * 2 ** 20;
      const value = 'x'.repeat(60_000);
      const sizes: number[] = [];
      for (let written = 0; written < 2 * limitBytes; written += 2 * value.length) {
        await Promise.all([client.decide(value), client.decide(value)]);
        sizes.push((await measureFolder(join(swarm.folder, swarm.member(1).name, 'data'))).totalBytes);
      }
      const last = sizes.slice(-Math.floor(sizes.length / 3));
      const predicted = Math.round((limitBytes * documented('Whole directory', engine)) / 100);
      return [
        { workload: `limit of ${LIMIT_MEBIBYTES} MiB, minimum`, predicted, measured: Math.min(...last) },
        { workload: `limit of ${LIMIT_MEBIBYTES} MiB, maximum`, predicted, measured: Math.max(...last) },
      ];
    },
  );

/** Compares the growth of real members' directories with capacity.md, for each workload and with a size limit. */
export async function main(engines?: string, calls = '150'): Promise<void> {
  if (!/^[1-9]\d*$/.test(calls)) throw new Error(`CALLS must be a positive integer, not "${calls}".`);
  const errorOf = ({ predicted, measured }: Row): number => predicted / measured - 1;
  const rows: Row[] = [];
  for (const engine of enginesOf(engines)) {
    const runs = WORKLOADS.map((workload) => () => growth(engine, workload, Number(calls)));
    for (const run of [...runs, () => plateau(engine)])
      for (const row of await run()) {
        rows.push(row);
        console.log(JSON.stringify({ engine, ...row, 'error, %': Math.round(100 * errorOf(row)) }));
      }
  }
  if (!rows.every((row) => Math.abs(errorOf(row)) <= ERROR_MAX))
    throw new Error(`a prediction is wrong by more than ${100 * ERROR_MAX} %: correct docs/operating/capacity.md`);
}
