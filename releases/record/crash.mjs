import assert from 'node:assert';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { ensurePostgres } from '../../scripts/ensure.mjs';
import { until } from '../../tools/testing/until.mjs';
import { Agents } from './agents.mjs';
import { ArchivedSwarm, Postgres, withCleanup } from './archived-swarm.mjs';

/** @import { Release } from './archived-swarm.mjs' */

/** A HotStuff leader follows each batch with three empty ones. */
const SEQUENCES_PER_DECISION = { pbft: 1, hotstuff: 4 };

/** Decides values until the members have just taken a checkpoint. Returns its sequence. @param {ArchivedSwarm} swarm */
async function passCheckpoint(swarm) {
  const { checkpointInterval } = swarm.swarm.genesis.table;
  const { executed_sequence: first } = await swarm.status();
  const checkpoint = (Math.floor(first / checkpointInterval) + 1) * checkpointInterval;
  await decideUpTo(swarm, checkpoint);
  await until('the checkpoint is stable', async () => (await swarm.status()).stable_sequence === checkpoint);
  return checkpoint;
}

/** @param {ArchivedSwarm} swarm @param {number} sequence */
async function decideUpTo(swarm, sequence) {
  for (;;) {
    const statuses = await Promise.all(swarm.urls.map((_, index) => swarm.status(index)));
    const executed = Math.max(...statuses.map((status) => status.executed_sequence));
    if (executed >= sequence) return;
    await swarm.decide({ after: executed });
  }
}

/**
 * Passes a checkpoint, calls `write`, decides values until the next one would reach another checkpoint, and kills the
 * members.
 *
 * @param {ArchivedSwarm} swarm
 * @param {() => Promise<unknown>} write
 */
async function crashAfterTail(swarm, write) {
  const { engine, checkpointInterval } = swarm.swarm.genesis.table;
  const checkpoint = await passCheckpoint(swarm);
  await write();
  await decideUpTo(swarm, checkpoint + checkpointInterval - SEQUENCES_PER_DECISION[engine]);
  await swarm.kill();
  assert.equal(swarm.lastStatus.stable_sequence, checkpoint, 'the tail reached the next checkpoint: record it again');
}

/**
 * Writes keys and tickets in the tail, and kills the members while each store runs an effect. The stores then have
 * outcomes that the members never received, so only the stores can prevent a second payment.
 *
 * @param {Agents} agents
 */
async function crashDuringPayments(agents) {
  const stores = Object.keys(agents.stores);
  const [paid, ...tickets] = await agents.approve(['tail/file', ...stores.map((store) => `unreported/${store}`)]);
  const unreported = stores.map((store, index) => ({ store, ticket: tickets[index] }));
  const crashed = Promise.withResolvers();
  const payments = [];

  /** Resolves when the effect has begun. */
  const begin = ({ store, ticket }) =>
    new Promise((begun) => {
      const payment = agents.pay(ticket, store, () => {
        begun();
        return crashed.promise;
      });
      payments.push(assert.rejects(payment, { code: 'UNREPORTED' }));
    });

  // With HotStuff, a tail has room for only three calls in a row.
  await crashAfterTail(agents.swarm, () =>
    Promise.all([
      agents.writeState('tail'),
      agents.leaveOpen('tail'),
      agents.pay(paid, 'file'),
      ...unreported.map(begin),
    ]),
  );
  crashed.resolve();
  await Promise.all(payments);
  agents.swarm.acknowledged.unreported.push(...unreported);
}

/** Returns the database as SQL statements, without comments and the commands that only `psql` knows. @param {string} url */
function dump(url) {
  const { bin, libraries } = ensurePostgres();
  const options = { encoding: /** @type {const} */ ('utf8'), env: { LD_LIBRARY_PATH: libraries } };
  const text = execFileSync(join(bin, 'pg_dump'), ['--inserts', '--no-owner', url], options);
  return text.replace(/^(--.*|\\.*)?\n/gm, '');
}

/**
 * Records a swarm whose members were killed just before their next checkpoint. Each kind of data is written
 * both before and after the last checkpoint. From protocol 3 on, `tickets.sql` has the executor's PostgreSQL stores.
 *
 * @param {Release} release
 * @param {string} engine
 * @param {string} file
 */
export async function recordCrash(release, engine, file) {
  await withCleanup(async (cleanup) => {
    const swarm = cleanup.adopt(await ArchivedSwarm.found(release, engine), (founded) => founded.remove());
    const database =
      release.protocol >= 3 ? cleanup.adopt(await Postgres.start(), (server) => server.stop()) : undefined;
    const pool = database && cleanup.adopt(new pg.Pool({ connectionString: database.url }), (opened) => opened.end());
    await pool?.query('CREATE TABLE payments (invoice text)');
    const agents =
      release.protocol >= 2 ? cleanup.adopt(await Agents.connect(swarm, pool), (all) => all.close()) : undefined;
    await agents?.setPolicy();
    await agents?.writeAll('checkpoint');
    await (agents === undefined ? crashAfterTail(swarm, () => swarm.decide('tail')) : crashDuringPayments(agents));
    if (database !== undefined) writeFileSync(join(swarm.folder, 'tickets.sql'), dump(database.url));
    swarm.save(file);
  });
}
