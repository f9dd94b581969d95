import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RecordedSwarm } from '@concordat/recovery/testing';
import { readPublicFile } from '@concordat/provisioning';
import { genesisText, makeKey, proveMemberKey } from '@concordat/tooling';
import { FakeServer, temporaryFolder } from '@concordat/tooling/testing';
import { readKeyProof } from '../commands/membership/prove-key';
import { run } from '../testing/captured';
import { readChangeFile, swarmOf } from './change-file';

const folder = temporaryFolder();
afterAll(folder.remove);
const at = (name: string): string => join(folder.path, name);
const swarm = new RecordedSwarm();
const genesis = at('genesis.json');
writeFileSync(genesis, genesisText(swarm.genesis));
const key = makeKey(at('key.json'), 'ed25519');

/** A terminal would erase the error message, and show text that the file's author chose. */
const hostile = { '\u001b[2Jvalid': 1 };
const request = { op: 'withdraw_change', id: swarm.id, revision: 1, ...hostile };
const proof = { ...proveMemberKey(swarm.genesis, 'n4', key), ...hostile };

it.each<[string, object, (file: string) => unknown]>([
  ['concordat.change.v1', { request, signatures: [] }, (file) => readChangeFile(file, swarmOf(genesis))],
  ['concordat.member-key-proof.v1', proof, (file) => readKeyProof(file, { genesis, nodeId: 'n4' })],
  ['concordat-party/1', hostile, readPublicFile],
])(
  "the CLI's error for an invalid input file does not echo control characters from that file (file format: %s)",
  (format, content, read) => {
    writeFileSync(at('received.json'), JSON.stringify({ format, swarm_id: swarm.id, ...content }));
    expect(() => read(at('received.json'))).toThrow(/^\P{Cc}*is (damaged|invalid)\P{Cc}*$/u);
  },
);

it.each(['--operator-key', '--member-key'])(
  '`concordat operator change --out` does not read the key file passed with %s, because the saved administrative action is signed later',
  async (option) => {
    const member = await FakeServer.listen({});
    const reach = ['--genesis', genesis, '--server', member.url, '--timeout', '100ms'];
    const { err } = await run(
      ['operator', 'change', 'withdraw', swarm.id, option, at('offline.json'), '--out', at('out'), ...reach],
      {
        CONCORDAT_KEY_FILE: at('client.json'),
      },
    ).finally(() => member.close());
    expect(err).toContain('client.json');
  },
);

it('rejects a change file that claims a hash for the code that it deploys', () => {
  const deploy = { op: 'deploy_app', app: 'a', code: '', callers: 'anybody', sha256: swarm.id };
  const approval = { op: 'approve_change', change: { kind: 'state', request: deploy }, revision: 1, expires_at: 1 };
  const content = { format: 'concordat.change.v1', swarm_id: swarm.id, request: approval, signatures: [] };
  writeFileSync(at('received.json'), JSON.stringify(content));
  expect(() => readChangeFile(at('received.json'), swarmOf(genesis))).toThrow(/is damaged: .*request/);
});
