import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LogChain, type LogEvent, signHead, ticketEvent } from '@concordat/audit-log';
import { LOG_FORMAT, logText } from '@concordat/client/internal';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { appoint, type KeySigner } from '@concordat/guards';
import { createEpochTable, digest, genesisToJson, nodeId, swarmId, toHex } from '@concordat/protocol';
import { programOf, RELEASES } from './builds';

const suite = signatureSuite('ed25519');
function signerOf(): KeySigner {
  const { publicKey, privateKey } = suite.generate();
  return { publicKey, sign: suite.prepareSigner(privateKey) };
}
const [operator, logger] = [signerOf(), signerOf()];
const members = [0, 1, 2, 3].map((at) => ({ nodeId: nodeId(`node-${String(at)}`), publicKey: signerOf().publicKey }));
// An upgraded swarm keeps its genesis, so readers from older releases can still be used with it.
const table = createEpochTable({ members, operators: [operator.publicKey], protocol: 1 });
const genesis = { swarm: 'upgraded', random: digest('a'.repeat(64)), table };

const ON_TICKETS = [
  ticketEvent({ about: 'gap', from: 1, through: 4 }),
  ticketEvent({ about: 'terms', revision: 5, name: 'halt/all/', terms: null }),
  ticketEvent({
    ...{ about: 'ticket', revision: 6, id: 6, state: 'asked', kind: 'pay', digest: 'd'.repeat(64) },
    ...{ policy: 'payments', policy_version: 1, requester: '', approved_by: [], rejected_by: [] },
    ...{ executor: null, ended_by: null, cost_max: 90, cost: null, fence: null },
  }),
];

function exported(events: readonly LogEvent[]): string {
  const [id, chain] = [swarmId(nativeHash, genesis), new LogChain(nativeHash)];
  const entries = events.map((event) => chain.append(event, 1, false));
  const head = signHead(id, { log: 'logger', size: chain.size, root: toHex(chain.tree.root()) }, logger);
  const guard = { nodeId: 'logger', role: 'memory-logger', publicKey: logger.publicKey, until: 1 } as const;
  const appointment = appoint(id, guard, operator);
  return logText({ header: { format: LOG_FORMAT, swarm_id: id, head, appointment, receipts: [] }, entries });
}

describe.each(RELEASES)('`concordat log verify` of the earlier release $version', (release) => {
  function verdictOn(events: readonly LogEvent[]): unknown {
    const cwd = mkdtempSync(join(tmpdir(), 'concordat-released-log-'));
    writeFileSync(join(cwd, 'log.jsonl'), exported(events));
    writeFileSync(join(cwd, 'genesis.json'), JSON.stringify(genesisToJson(genesis)));
    const args = ['log', 'verify', 'log.jsonl', '--genesis', 'genesis.json', '--json'];
    const { stdout } = spawnSync(process.execPath, [programOf(release, 'cli'), ...args], { cwd });
    rmSync(cwd, { recursive: true });
    return JSON.parse(stdout.toString());
  }

  it('accepts an audit log in which the current version has recorded ticket changes', () => {
    expect(verdictOn(ON_TICKETS)).toMatchObject({ holds: true, size: ON_TICKETS.length });
  });

  it('rejects an audit log entry whose `kind` field has a value unknown to that release (`ticket`)', () => {
    expect(verdictOn([{ kind: 'ticket' } as unknown as LogEvent])).toMatchObject({
      holds: false,
      reason: expect.stringContaining('event.kind must be one of') as unknown,
    });
  });
});
