import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, fileStore, withTicket, type Ticket } from '@concordat/client';
import type { EpochChainJson } from '@concordat/client/internal';
import { fetchEpochChain, verifyDecision, verifyReceipt } from '@concordat/client/verify';
import { verifierPrimitives } from '@concordat/crypto';
import { genesisFromJson, genesisToJson, type Genesis } from '@concordat/protocol';
import { until } from '@concordat/until';
import { sequenceOf } from './certificates';
import { concordat } from './command-line';
import type { LocalUp } from './local-up';
import { folderOf, json, type Recording, startRecording } from './recordings';

type Answer = Record<string, unknown>;

/** The data that `releases/record/state.mjs` writes. The first ticket is in the state `done`. */
interface RecordedState {
  readonly entries: readonly unknown[];
  readonly tickets: readonly [Ticket, ...Ticket[]];
  readonly receipt: unknown;
}

/** Defines the tests that run the current build on each recording. */
export function describeRecordings(recordings: readonly Recording[]): void {
  describe.each(recordings)(
    'a cluster upgraded from an older release (release $release, protocol $engine)',
    defineTests,
  );
}

function defineTests(recording: Recording): void {
  const recorded = folderOf(recording);
  const known = json(join(recorded, 'decisions.json')) as readonly { readonly id: string; readonly value: unknown }[];
  const hasGuards = existsSync(join(recorded, 'guards'));
  let folder: string;
  let genesis: Genesis;
  let up: LocalUp;
  let urls: readonly string[];

  beforeAll(async () => {
    ({ up, urls } = await startRecording(recording, hasGuards));
    ({ folder } = up);
    genesis = genesisFromJson(json(join(folder, 'genesis.json')));
  });
  afterAll(() => up.stop());

  const ask = async (url: string, path: string, body?: object): Promise<Answer> => {
    const init = body && {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    };
    return (await (await fetch(`${url}${path}`, init)).json()) as Answer;
  };

  const decisionAt = (url: string, id = ''): Promise<Answer> =>
    until(`${url} has decided ${id}`, async () => {
      const answer = await ask(url, `/api/v1/consensus/${id}`);
      return answer['status'] === 'decided' && answer;
    });

  const chainAt = (url: string): Promise<EpochChainJson> =>
    fetchEpochChain(
      (after) => ask(url, `/api/v1/cluster/epochs?after=${String(after)}`),
      genesis,
      verifierPrimitives(genesis.table.signatureScheme),
    );

  it('returns each old decision with a valid certificate at every member', async () => {
    expect(known.length).toBeGreaterThan(10);
    expect(urls).toHaveLength(5);
    const primitives = verifierPrimitives(genesis.table.signatureScheme);
    for (const url of urls) {
      // A member whose recorded log is shorter catches up first.
      await decisionAt(url, known.at(-1)?.id);
      const chain = await chainAt(url);
      expect(chain.changes.length).toBeGreaterThan(0);
      for (const { id, value } of known) {
        const answer = await decisionAt(url, id);
        expect(answer).toMatchObject({ proposal_id: id, status: 'decided', decided_value: value });
        expect(verifyDecision(answer['certificate'], genesis, primitives, { chain })).toMatchObject({ holds: true });
      }
    }
  });

  it('decides new proposals sent to any member, with higher sequence numbers than the decisions from before the upgrade', async () => {
    const [last] = known.slice(-1);
    let before = sequenceOf(await decisionAt(urls[0] ?? '', last?.id));
    for (const url of urls) {
      const decided = await until(`${url} has a value decided`, async () => {
        const answer = await ask(url, '/api/v1/propose?wait=true', { value: { by: url } });
        return answer['status'] === 'decided' ? answer : undefined;
      });
      expect(known.map(({ id }) => id)).not.toContain(decided['proposal_id']);
      expect(sequenceOf(decided)).toBeGreaterThan(before);
      before = sequenceOf(decided);
    }
  });

  if (existsSync(join(recorded, 'state.json')))
    it('preserves keys and tickets, and an executor does not repeat a recorded action', async () => {
      const { entries, tickets, receipt } = json(join(recorded, 'state.json')) as RecordedState;
      const [paid] = tickets;
      const keyFile = join(folder, 'executor-key.json');
      const executor = await connect({ servers: urls, genesis: genesisToJson(genesis), keyFile });
      try {
        expect(entries).toHaveLength(3);
        expect((await executor.state.list('config/')).entries).toEqual(entries);
        for (const ticket of tickets) expect(await executor.tickets.get(ticket.id)).toEqual(ticket);
        const chain = await chainAt(urls[0] ?? '');
        expect(verifyReceipt(receipt, genesis, verifierPrimitives('ed25519'), { chain })).toMatchObject({
          holds: true,
        });
        const effect = jest.fn();
        const pay = withTicket(
          executor,
          { kind: 'pay', store: await fileStore(join(folder, 'executor-store')) },
          effect,
        );
        expect(await pay(paid.id, { invoice: 1 })).toMatchObject({ result: 'paid 1', repeated: true });
        expect(effect).not.toHaveBeenCalled();
      } finally {
        await executor.close();
      }
    });

  if (existsSync(join(recorded, 'saved.snapshot')))
    it('has a saved snapshot that `concordat verify` accepts', async () => {
      const verdict = await concordat(
        'verify',
        join(recorded, 'saved.snapshot'),
        '--genesis',
        join(recorded, 'genesis.json'),
      );
      expect(verdict).toMatchObject({ exitCode: 0, body: { keys: expect.any(Number) as number } });
    });

  if (hasGuards)
    it('preserves every audit log entry, and extends the log with a valid hash chain', async () => {
      const file = readFileSync(join(recorded, 'guards/memory-logger/data/entries-1.log'), 'utf8');
      const written = file
        .split('\n')
        .filter((line) => line !== '')
        .map((line) => JSON.parse(line.slice(line.indexOf('{'))) as unknown);
      expect(written.length).toBeGreaterThan(3);
      const logger = up.urlOf('memory-logger');
      const entries = await until('the log goes on', async () => {
        const { entries: found } = (await ask(logger, '/api/v1/log/entries?from=0')) as { entries: unknown[] };
        return found.length > written.length ? found : undefined;
      });
      expect(entries.slice(0, written.length)).toEqual(written);
      expect(await ask(logger, '/api/v1/log/verify')).toMatchObject({ holds: true });
    });
}
