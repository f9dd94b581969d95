import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../tools/testing/until.mjs';
import { recordAuditedTickets } from './audited-tickets.mjs';
import { end, KEEP_DAYS, writeExpected } from './released-code.mjs';

/** @import { ReleasedCode } from './released-code.mjs' */

/** The ports of the party. Its memory logger listens on the last of the guards' four ports. */
const PORTS = { '--port': 21_101, '--nats-port': 21_102, '--route-port': 21_103, '--guards-port': 21_110 };

/**
 * Runs the party's services during `action`.
 *
 * @template T
 * @param {ReleasedCode} code
 * @param {string} folder
 * @param {() => Promise<T>} action
 * @returns {Promise<T>}
 */
async function whileRunning(code, folder, action) {
  const services = code.start(['run', '--dir', folder]);
  try {
    await until('the party decides', () => code.run('decide', '"started"'));
    return await action();
  } finally {
    await end(services);
  }
}

/**
 * Appends routine entries to the log of a stopped memory logger, until its first file is full. Real traffic would also
 * fill the member's data directory.
 *
 * @param {ReleasedCode} code
 * @param {string} folder the logger's data directory
 */
async function fillFirstLogFile(code, folder) {
  const { storage, hash } = await code.load('log', [
    ['storage', 'libs/platform/storage/src/index.ts'],
    ['hash', 'libs/platform/crypto/src/index.ts', 'nativeHash'],
  ]);
  const files = await storage.AuditLogFiles.open({ folder, hash, key: storage.readLogKey(join(folder, 'log-key')) });
  const note = { value: { content: { action: 'level', detail: 'x'.repeat(5_000) } } };
  while (readdirSync(folder).filter((name) => name.startsWith('entries-')).length < 2) {
    files.append({ kind: 'note', subject: 'response', speaker: 'orchestrator', note }, Date.now(), false);
    await files.flush();
  }
  await files.close();
}

/**
 * Finishes a ticket of the kind `ship`, which `agent` requests and `payer` approves.
 *
 * @param {ReleasedCode} code
 */
async function shipOrder(code) {
  const roles = ['--requester', 'alpha/agent', '--executor', 'alpha/agent', '--approver', 'alpha/payer'];
  code.run('ticket', 'policy', 'set', 'ship', ...roles);
  const agent = await code.client.connect({ context: join(code.home, 'agent/context.json') });
  try {
    const { id } = await agent.tickets.request({ kind: 'ship', key: 'order-1', arguments: { to: 'Zürich' } });
    code.run('ticket', 'vote', String(id), 'approve', '--reason', 'in stock', '--context', 'payer/');
    await code.finish(agent, 'ship', id, { to: 'Zürich' });
  } finally {
    await agent.close();
  }
  await until('the log has the finished ticket', () => code.json('audit', 'log', 'tickets').tickets.length > 0);
}

/**
 * Writes into the home directory of `code`: the directory `alpha` of a swarm's only party, the directories of its
 * clients `agent` and `payer`, and the current context `prod`. The party's audit log has an archive, whose entries
 * `archive.json` lists. They include a finished ticket.
 *
 * @param {ReleasedCode} code
 * @param {string} engine
 */
export async function recordParty(code, engine) {
  const { home } = code;
  const folder = join(home, 'alpha');
  /** @param {string[]} args */
  const party = (...args) => code.run('party', ...args, '--dir', folder);
  const ports = Object.entries(PORTS).flat().map(String);
  party('init', 'alpha', '--host', '127.0.0.1', '--listen', '127.0.0.1', '--guards', 'memory-logger', ...ports);
  party('found', '--swarm', 'prod', '--engine', engine, join(folder, 'alpha.party.json'));
  code.run('context', 'add', 'prod', '--from', join(folder, 'context.json'), '--use');
  const settings = join(folder, 'memory-logger/local.env');
  writeFileSync(settings, `RETENTION_DAYS=${KEEP_DAYS}\nAUDIT_RETENTION_DAYS=${KEEP_DAYS}\n`);

  await whileRunning(code, folder, async () => {
    code.run('client', 'grant', 'agent', '--with-token', '--with-nkey', '--dir', folder);
    code.run('client', 'grant', 'payer', '--role', 'restricted', '--dir', folder);
    code.run('state', 'put', 'plan', 'ready');
    code.run('ticket', 'policy', 'set', 'pay', '--approver', 'alpha/payer');
    code.run('ticket', 'request', '--kind', 'pay', '--once', 'invoice-1');
    await until('the log has the ticket', () =>
      code.run('audit', 'log', 'tail', '--json').includes('"about":"ticket"'),
    );
    await shipOrder(code);
  });

  await fillFirstLogFile(code, join(folder, 'memory-logger/data'));
  // The log now exceeds this limit, so the logger prunes the first file.
  writeFileSync(settings, 'LOG_MEBIBYTES_MAX=4\n', { flag: 'a' });
  await whileRunning(code, folder, async () => {
    const archived = await until('the log has an archive', () => {
      const { entries } = code.json('audit', 'log', 'tail', '--archive');
      return entries.length > 0 && entries;
    });
    writeExpected(join(home, 'archive.json'), archived);
    await recordAuditedTickets(code, home, 'ship', []);
  });

  // A saved context has absolute paths. In a context, `~` is the home directory.
  const saved = join(home, '.config/concordat/contexts/prod.json');
  writeFileSync(saved, readFileSync(saved, 'utf8').replaceAll(home, '~'));
}
