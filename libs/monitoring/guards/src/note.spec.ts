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

describe('a note', () => {
  it('of an appointed guard counts, in its own name', () => {
    const note = onTheWire(writer('security-monitor').write('threat', threat));
    expect(reader().read('threat', note)).toEqual({ at: NOW, content: threat, sender: 'g', isOperator: false });
  });

  it('of an operator counts without an appointment, whatever it says', () => {
    const writes = new NoteWriter(swarmId, operator, () => NOW);
    const heard = [
      reader().read('command', writes.write('command', leave)),
      reader().read('threat', writes.write('threat', threat)),
    ];
    expect(heard).toMatchObject([{ isOperator: true }, { isOperator: true }]);
  });

  it('counts once, and none that was written before it counts after it', () => {
    const [writes, reads] = [writer('orchestrator'), reader()];
    const [first, second] = [writes.write('command', leave), writes.write('command', leave)];
    expect(outcome('command', second, reads)).toBe('heard g');
    for (const old of [second, first]) expect(outcome('command', old, reads)).toMatch(/is a replay/);
  });

  it.each([
    ['too old', -NOTE_AGE_MAX_MS - 1],
    ['from the future', NOTE_AGE_MAX_MS + 1],
  ])('that is %s does not count', (_, ms) => {
    expect(outcome('command', writer('orchestrator', NOW + ms).write('command', leave))).toMatch(/a clock is wrong/);
  });

  it('counts as soon as the clock of its writer is right again, however far ahead it was', () => {
    let now = NOW + 3_600_000;
    const writes = new NoteWriter(swarmId, guard, () => now, appointed('orchestrator', NOW + 7_200_000));
    expect(outcome('command', writes.write('command', leave))).toMatch(/a clock is wrong/);
    now = NOW;
    expect(outcome('command', writes.write('command', leave))).toBe('heard g');
  });

  it('counts after a clock was set back that its writer and its reader share, though the writer began anew', () => {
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
    ['of nobody', { ...good, appointment: undefined }, /not signed by an operator/],
    [
      'whose guard a stranger appointed',
      { ...good, appointment: appointed('orchestrator', NOW, stranger) },
      /not signed by an operator/,
    ],
    ['whose appointment has ended', { ...good, appointment: appointed('orchestrator', NOW - 1) }, /has expired/],
    [
      "with another guard's appointment",
      { ...good, appointment: appointed('orchestrator', NOW, operator, stranger.publicKey) },
      /a different key/,
    ],
    [
      'of a guard with another role',
      writer('security-monitor').write('command', leave),
      /may not send this kind of note/,
    ],
    [
      'of another sort',
      writer('orchestrator').write('response', { action: 'isolate', members: [], done: true, detail: '', took_ms: 1 }),
      /value.kind must be command/,
    ],
    ['that is no object', 'x', /it must be an object/],
  ])('%s does not count', (name, note, why) => {
    const of = name === 'of another swarm' ? reader(digest('b'.repeat(64))) : reader();
    expect(outcome('command', note, of)).toMatch(why);
  });

  it('with text that nobody can sign does not count, whoever is appointed', () => {
    const note = writer('security-monitor').write('threat', threat);
    const content = { ...threat, reasons: ['\ud83d'] };
    expect(outcome('threat', { ...note, value: { ...note.value, content } })).toMatch(/note's signature/);
  });

  it('names the field that is wrong', () => {
    const named = (content: object): string =>
      outcome('threat', { ...good, value: { kind: 'threat', at: NOW, content } });
    expect(named({ ...threat, score: 2 })).toBe('value.content.score must be a number from 0 to 1');
    expect(named({ ...threat, proofs: [] })).toBe('value.content.proofs is not a known field');
    expect(named({ ...threat, certainty: 'sure' })).toBe('value.content.certainty must be one of proven, suspected');
    const { members: _, ...rest } = threat;
    expect(named(rest)).toBe('value.content.members is missing');
  });
});

describe('with an operator threshold of 2', () => {
  const listed = { nodeId: 'listed', role: 'orchestrator', publicKey: guard.publicKey, until: NOW } as const;
  const readerOf = (guards: NonNullable<GuardAuthority['guards']>): NoteReader => {
    const table = { operators: [operator.publicKey, signer('second').publicKey], operatorThreshold: 2, guards };
    return new NoteReader({ swarmId, table: () => table, verify, now: () => NOW });
  };
  const bare = (key: KeySigner): SignedNote => new NoteWriter(swarmId, key, () => NOW).write('command', leave);

  it("one operator's note is rejected", () => {
    expect(outcome('command', bare(operator), readerOf([]))).toMatch('the operator threshold is 2');
  });

  it("one operator's appointment is rejected", () => {
    const note = writer('orchestrator').write('command', leave);
    expect(outcome('command', note, readerOf([]))).toMatch('the operator threshold is 2');
  });

  it('a listed guard is accepted with or without its old appointment, and is no operator', () => {
    for (const note of [bare(guard), writer('orchestrator').write('command', leave)])
      expect(readerOf([listed]).read('command', note)).toMatchObject({ sender: 'listed', isOperator: false });
  });

  it('a listed guard is rejected after its term', () => {
    expect(outcome('command', bare(guard), readerOf([{ ...listed, until: NOW - 1 }]))).toMatch('not signed by');
  });

  it('an appointment does not change the role of a listed guard', () => {
    const note = writer('orchestrator').write('command', leave);
    expect(outcome('command', note, readerOf([{ ...listed, role: 'memory-logger' }]))).toMatch('may not send');
  });
});
