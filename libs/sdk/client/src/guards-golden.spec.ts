import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LogChain, signHead } from '@concordat/audit-log';
import {
  appoint,
  NoteWriter,
  signingBytes,
  type KeySigner,
  type Purpose,
  type Signed,
  type Threat,
} from '@concordat/guards';
import { asciiBytes, canonicalJson, genesisFromJson, portableHash, swarmId } from '@concordat/protocol';
import nacl from 'tweetnacl';

/*
 * Golden files with the guards' notes and log formats, for authors of readers in other languages. After a deliberate
 * format change, run: UPDATE_GOLDEN=1 npx jest --selectProjects client --testPathPatterns golden
 */
const LIBS = join(__dirname, '../../..');
const UPDATE = process.env['UPDATE_GOLDEN'] === '1';

const read = (library: string, name: string): { readonly fields: unknown } =>
  JSON.parse(readFileSync(join(LIBS, library, 'golden', `${name}.json`), 'utf8')) as { fields: unknown };
const SWARM_ID = swarmId(portableHash, genesisFromJson(read('core/protocol', 'genesis').fields));

const signerOf = (name: string): KeySigner => {
  const pair = nacl.sign.keyPair.fromSeed(portableHash(asciiBytes(`concordat golden key of ${name}`)));
  return { publicKey: pair.publicKey, sign: (bytes) => nacl.sign.detached(bytes, pair.secretKey) };
};
const explained = (signer: string, what: Purpose, { value, signature }: Signed<unknown>) => ({
  ...{ signer, what, signing_bytes: signingBytes(what, SWARM_ID, value).toHex() },
  signature: Buffer.from(signature, 'base64url').toString('hex'),
});

const threat: Threat = {
  ...{ certainty: 'suspected', id: 'slow-leader-1', kind: 'slow-leader', level: 'medium', members: ['n1'] },
  reasons: ['lets requests wait 300 ms: “idle”'],
  ...{ since: 1_800_000_000_000, seen: 1_800_000_002_500, over: false, score: 0.625 },
};

function noteOfGuard() {
  const monitor = signerOf('monitor');
  const guard = { nodeId: 'monitor', role: 'security-monitor', publicKey: monitor.publicKey } as const;
  const appointment = appoint(SWARM_ID, { ...guard, until: 1_900_000_000_000 }, signerOf('operator'));
  const note = new NoteWriter(SWARM_ID, monitor, () => threat.seen, appointment).write('threat', threat);
  return {
    name: 'note of a guard',
    description:
      'What a security-monitor publishes about a threat, with the appointment that an operator signed (12.1 to 12.3).',
    fields: note,
    signatures: [explained('operator', 'appointment', appointment), explained('monitor', 'note', note)],
  };
}

function logOfGuard() {
  const chain = new LogChain(portableHash);
  const at = threat.seen;
  const entries = [1, 2, 3].map((sequence) => {
    const batch = String(sequence).repeat(64);
    const text = chain.append(
      { kind: 'decision', epoch: 0, sequence, view: 0, batch, time: at + sequence },
      at + 10 * sequence,
      false,
    );
    return JSON.parse(text) as unknown;
  });
  const head = signHead(SWARM_ID, { log: 'logger', size: 3, root: chain.tree.root(3).toHex() }, signerOf('logger'));
  return {
    name: 'log of a memory-logger',
    description:
      'Three entries, and the head over them (12.6). The texts in the tree are the RFC 8785 texts of the entries.',
    fields: { entries, head },
    signatures: [explained('logger', 'log-head', head)],
  };
}

describe('golden files of the signed messages and logs of guards (monitoring services)', () => {
  it.each([
    ['note', noteOfGuard()],
    ['log', logOfGuard()],
  ])('%s.json matches the output of the current code', (name, golden) => {
    const text = `${JSON.stringify(golden, undefined, 2)}\n`;
    if (UPDATE) writeFileSync(join(LIBS, 'monitoring/guards', 'golden', `${name}.json`), text);
    expect(canonicalJson(read('monitoring/guards', name))).toBe(canonicalJson(JSON.parse(text)));
  });
});
