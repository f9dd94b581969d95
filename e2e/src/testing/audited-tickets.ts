import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { concordat } from './command-line';
import { json } from './recordings';

/** A recorded swarm whose audit log has finished tickets. `releases/record/audited-tickets.mjs` writes its files. */
interface AuditedSwarm {
  /** The directory with the copies of `tickets.json` and `tickets.jsonl`. */
  readonly folder: string;
  readonly genesisFile: string;
  /** The `party/name` of a client that has voted on exactly one of the tickets. */
  readonly approver: string;
  /** Runs `concordat audit log tickets` against the running logger, and returns its JSON output. */
  readonly list: (...options: string[]) => Promise<unknown>;
}

/** Defines the tests of the tickets that a release has logged and exported. */
export function testAuditedTickets(swarm: () => AuditedSwarm): void {
  const file = (name: string): string => join(swarm().folder, name);
  const recorded = (): unknown[] => json(file('tickets.json')) as unknown[];
  const offline = (command: 'tickets' | 'verify', name: string) =>
    concordat('audit', 'log', command, file(name), '--genesis', swarm().genesisFile);

  async function expectValidExport(name: string): Promise<void> {
    const verdict = { holds: true, count: recorded().length, unsigned: 0 };
    expect(await offline('verify', name)).toMatchObject({ exitCode: 0, body: verdict });
    expect(await offline('tickets', name)).toMatchObject({ exitCode: 0, body: { tickets: recorded() } });
  }

  it('lists the audited tickets, finds one by its approver, and exports them with valid proofs', async () => {
    const { list, approver } = swarm();
    const listed = await until('the logger responds', () => list('--export', file('exported.jsonl')));
    expect(listed).toMatchObject({ tickets: recorded() });
    expect(await list('--approver', approver)).toMatchObject({
      tickets: [{ state: 'done', votes: [{ approve: true, approver: { name: approver } }] }],
    });
    await expectValidExport('exported.jsonl');
  });

  it("verifies and lists the release's export of tickets, and rejects it with another approver's name", async () => {
    await expectValidExport('tickets.jsonl');
    writeFileSync(
      file('forged.jsonl'),
      readFileSync(file('tickets.jsonl'), 'utf8').replaceAll(swarm().approver, 'x/y'),
    );
    expect(await offline('verify', 'forged.jsonl')).toMatchObject({ exitCode: 1, body: { holds: false } });
  });
}
