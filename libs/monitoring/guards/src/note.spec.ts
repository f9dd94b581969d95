import { asciiBytes, digest, equalBytes, portableHash } from '@concordat/protocol';
import { appoint, type GuardRole, type GuardAuthority } from './appointment';
import { type MemberCommand } from './command';
import { isNoteRefusal, NOTE_AGE_MAX_MS, type NoteKind, NoteReader, NoteWriter, type SignedNote } from './note';
import { type KeyVerifier, type KeySigner } from './signed';
import { type Threat } from './threat';

/** A fake verifier. The "signature" is a hash of the public key and the bytes, so it is not secure. */
const verify: KeyVerifier = (key, bytes, signature) => equalBytes(portableHash(key, bytes), signature);
const swarmId = digest('a'.repeat(64));
const signer = (name: string): KeySigner => {
  const publicKey = portableHash(asciiBytes(name));
  return { publicKey, sign: (bytes) => portableHash(publicKey, bytes) };
};
const operator = signer('operator');
const guard = signer('guard');
const NOW = 1_800_000_000_000;

const appointed = (role: GuardRole, until = NOW + 1, by = operator, publicKey = guard.publicKey) =>
  appoint(swarmId, { nodeId: 'g', role, publicKey, until }, by);
const writer = (role: GuardRole, at = NOW) => new NoteWriter(swarmId, guard, () => at, appointed(role));
const reader = (of = swarmId) =>
  new NoteReader({ swarmId: of, table: () => ({ operators: [operator.publicKey] }), verify, now: () => NOW });

const leave: MemberCommand = { kind: 'view-change', epoch: 0, view: 3 };
const threat: Threat = {
  id: 't-1',
  certainty: 'suspected',
  kind: 'slow-leader',
  level: 'medium',
  members: ['n1'],
  reasons: ['each view lasts 900 ms'],
  since: NOW - 5_000,
  seen: NOW,
  over: false,
  score: 0.7,
};
const outcome = (kind: NoteKind, note: unknown, of = reader()): string => {
  const heard = of.read(kind, note);
  return isNoteRefusal(heard) ? heard.refused : `heard ${heard.sender}`;
};
const onTheWire = (note: SignedNote): SignedNote => JSON.parse(JSON.stringify(note)) as SignedNote;

describe('verification of signed control messages from operators and monitoring services', () => {
  it('accepts a message from an authorized monitoring service and reports that service as the sender', () => {
    const note = onTheWire(writer('security-monitor').write('threat', threat));
    expect(reader().read('threat', note)).toEqual({ at: NOW, content: threat, sender: 'g', isOperator: false });
  });

  it("accepts commands and threat reports signed with an operator's key, without any further authorization", () => {
    const writes = new NoteWriter(swarmId, operator, () => NOW);
    const heard = [
      reader().read('command', writes.write('command', leave)),
      reader().read('threat', writes.write('threat', threat)),
    ];
    expect(heard).toMatchObject([{ isOperator: true }, { isOperator: true }]);
  });

  it("rejects a message as a replay if it is not newer than the sender's last accepted message", () => {
    const [writes, reads] = [writer('orchestrator'), reader()];
    const [first, second] = [writes.write('command', leave), writes.write('command', leave)];
    expect(outcome('command', second, reads)).toBe('heard g');
    for (const old of [second, first]) expect(outcome('command', old, reads)).toMatch(/is a replay/);
  });

  it.each([
    ['too old', -NOTE_AGE_MAX_MS - 1],
    ['from the future', NOTE_AGE_MAX_MS + 1],
  ])('rejects a message whose timestamp is %s', (_, ms) => {
    expect(outcome('command', writer('orchestrator', NOW + ms).write('command', leave))).toMatch(/a clock is wrong/);
  });

  it("rejects messages while the sender's clock is an hour ahead, and accepts new ones once the clock is corrected", () => {
    let now = NOW + 3_600_000;
    const writes = new NoteWriter(swarmId, guard, () => now, appointed('orchestrator', NOW + 7_200_000));
    expect(outcome('command', writes.write('command', leave))).toMatch(/a clock is wrong/);
    now = NOW;
    expect(outcome('command', writes.write('command', leave))).toBe('heard g');
  });

  it('accepts messages from a restarted sender even after the clocks of both sender and receiver were set back an hour', () => {
    let now = NOW + 3_600_000;
    const writes = () => new NoteWriter(swarmId, guard, () => now, appointed('orchestrator', NOW + 7_200_000));
    const reads = new NoteReader({
      swarmId,
      table: () => ({ operators: [operator.publicKey] }),
      verify,
      now: () => now,
    });
    expect(outcome('command', writes().write('command', leave), reads)).toBe('heard g');
    now = NOW;
    expect(outcome('command', writes().write('command', leave), reads)).toBe('heard g');
  });

  const good = writer('orchestrator').write('command', leave);
  const stranger = signer('stranger');
  it.each<[string, unknown, RegExp]>([
    ['of another swarm', good, /appointment's signature is invalid/],
    ['that was changed', { ...good, value: { ...good.value, content: { ...leave, view: 4 } } }, /note's signature/],
    ['from a service without an authorization', { ...good, appointment: undefined }, /not signed by an operator/],
    [
      'from a service authorized by a non-operator',
      { ...good, appointment: appointed('orchestrator', NOW, stranger) },
      /not signed by an operator/,
    ],
    [
      'from a service whose authorization has expired',
      { ...good, appointment: appointed('orchestrator', NOW - 1) },
      /has expired/,
    ],
    [
      "with another service's authorization",
      { ...good, appointment: appointed('orchestrator', NOW, operator, stranger.publicKey) },
      /a different key/,
    ],
    [
      'from a service whose role may not send it',
      writer('security-monitor').write('command', leave),
      /may not send this kind of note/,
    ],
    [
      'of an unexpected kind',
      writer('orchestrator').write('response', { action: 'isolate', members: [], done: true, detail: '', took_ms: 1 }),
      /value.kind must be command/,
    ],
    ['that is not an object', 'x', /it must be an object/],
  ])('rejects a message %s', (name, note, why) => {
    const of = name === 'of another swarm' ? reader(digest('b'.repeat(64))) : reader();
    expect(outcome('command', note, of)).toMatch(why);
  });

  it('rejects a message that contains invalid Unicode, even from an authorized service', () => {
    const note = writer('security-monitor').write('threat', threat);
    const content = { ...threat, reasons: ['\ud83d'] };
    expect(outcome('threat', { ...note, value: { ...note.value, content } })).toMatch(/note's signature/);
  });

  it('names the invalid field when it rejects a malformed message', () => {
    const named = (content: object): string =>
      outcome('threat', { ...good, value: { kind: 'threat', at: NOW, content } });
    expect(named({ ...threat, score: 2 })).toBe('value.content.score must be a number from 0 to 1');
    expect(named({ ...threat, proofs: [] })).toBe('value.content.proofs is not a known field');
    expect(named({ ...threat, certainty: 'sure' })).toBe('value.content.certainty must be one of proven, suspected');
    const { members: _, ...rest } = threat;
    expect(named(rest)).toBe('value.content.members is missing');
  });
});

describe("verification of control messages in a cluster that requires two operators' approval", () => {
  const listed = { nodeId: 'listed', role: 'orchestrator', publicKey: guard.publicKey, until: NOW } as const;
  const readerOf = (guards: NonNullable<GuardAuthority['guards']>): NoteReader => {
    const table = { operators: [operator.publicKey, signer('second').publicKey], operatorThreshold: 2, guards };
    return new NoteReader({ swarmId, table: () => table, verify, now: () => NOW });
  };
  const bare = (key: KeySigner): SignedNote => new NoteWriter(swarmId, key, () => NOW).write('command', leave);

  it('rejects a command signed by a single operator', () => {
    expect(outcome('command', bare(operator), readerOf([]))).toMatch('the operator threshold is 2');
  });

  it('rejects a command from a monitoring service that only one operator authorized', () => {
    const note = writer('orchestrator').write('command', leave);
    expect(outcome('command', note, readerOf([]))).toMatch('the operator threshold is 2');
  });

  it('accepts a command from a monitoring service listed in the cluster configuration, without treating that service as an operator', () => {
    for (const note of [bare(guard), writer('orchestrator').write('command', leave)])
      expect(readerOf([listed]).read('command', note)).toMatchObject({ sender: 'listed', isOperator: false });
  });

  it('rejects a monitoring service whose entry in the cluster configuration has expired', () => {
    expect(outcome('command', bare(guard), readerOf([{ ...listed, until: NOW - 1 }]))).toMatch('not signed by');
  });

  it("takes a monitoring service's role from the cluster configuration, even if its certificate names another role", () => {
    const note = writer('orchestrator').write('command', leave);
    expect(outcome('command', note, readerOf([{ ...listed, role: 'memory-logger' }]))).toMatch('may not send');
  });
});
