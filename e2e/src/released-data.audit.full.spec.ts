import { join } from 'node:path';
import { testAuditedTickets } from './testing/audited-tickets';
import { concordat } from './testing/command-line';
import type { LocalUp } from './testing/local-up';
import { recordingsWith, startRecording } from './testing/recordings';

// Since these tickets were logged, one has shrunk, a requester's key was replaced, and the approver `bob` was removed.
describe.each(recordingsWith('tickets.jsonl'))('the audit log of release $release with $engine', (recording) => {
  let up: LocalUp;

  async function list(...options: string[]): Promise<unknown> {
    const logger = ['--swarm', up.folder, '--server', up.urlOf('memory-logger')];
    const { exitCode, body } = await concordat('audit', 'log', 'tickets', ...logger, ...options);
    if (exitCode !== 0) throw new Error(`the tickets were not listed: ${JSON.stringify(body)}`);
    return body;
  }

  beforeAll(async () => {
    ({ up } = await startRecording(recording, true));
  });
  afterAll(() => up.stop());

  testAuditedTickets(() => ({
    folder: up.folder,
    genesisFile: join(up.folder, 'genesis.json'),
    approver: 'node-0/bob',
    list,
  }));
});
