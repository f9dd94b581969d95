import { sequence, view, type Verified } from '@concordat/protocol';
import { envelopeOf } from '../testing/fixtures';
import { PacedMember } from '../testing/paced-member';

const TERM_MS = 5_000;
const BUSY = { idleMs: () => 0 };

describe("after a leader's term, a PBFT backup", () => {
  it.each([
    ['leaves a leader that stays just inside the timeout', 2, 450, {}, 1],
    ['leaves a leader with many short delays', 30, 50, {}, 1],
    ['accepts one pause', 1, 450, {}, 0],
    ['accepts a leader that needs three rounds', 200, 30, {}, 0],
    ['accepts four times as long while it works itself', 40, 120, BUSY, 0],
    ['leaves a leader that needs longer, even while it works itself', 10, 400, BUSY, 1],
  ])('%s', (_, count, delayMs, ports, promised) => {
    expect(new PacedMember(3, ports).pass(TERM_MS).serve(count, delayMs).promisedView).toBe(promised);
  });

  it('does not let a leader save time for later delays', () => {
    expect(new PacedMember(3).pass(TERM_MS).serve(100, 0).serve(2, 450).promisedView).toBe(1);
  });

  it('lets a leader make up for a slow start', () => {
    expect(new PacedMember(3).serve(5, 450).serve(30, 10).pass(TERM_MS).promisedView).toBe(0);
  });

  it('leaves a leader that serves one client quickly while others wait', () => {
    const backup = new PacedMember(3).pass(TERM_MS);
    for (let count = 0; count < 9; count++) backup.request();
    expect(backup.serve(30, 25).promisedView).toBe(1);
  });

  it('leaves a leader that collects the requests, and then orders them one by one', () => {
    const backup = new PacedMember(3).pass(TERM_MS);
    for (let pauses = 0; pauses < 10 && backup.promisedView === 0; pauses++) {
      const envelopes = Array.from({ length: 16 }, () => backup.request());
      backup.pass(90);
      for (const envelope of envelopes) backup.decide(envelope);
    }
    expect(backup.promisedView).toBe(1);
  });

  it('does not measure the leader by requests that the leader may lack', () => {
    const backup = new PacedMember(3).pass(TERM_MS);
    for (let count = 0; count < 5; count++) {
      const envelope = envelopeOf(`relayed ${String(count)}`);
      backup.from(2, { kind: 'requests', view: view(0), sequence: sequence(0), envelopes: [envelope] });
      backup.pass(400).decide(envelope);
    }
    expect(backup.promisedView).toBe(0);
  });

  it('does not blame the leader while it is disconnected itself', () => {
    const backup = new PacedMember(3).pass(TERM_MS);
    const envelope = backup.request();
    backup.now += 2_000;
    backup.drained();
    expect(backup.pass(1).decide(envelope).promisedView).toBe(0);
  });
});

describe('after its term, a PBFT leader whose own clients wait', () => {
  function serve(leader: PacedMember, diskMs: number, votesMs: number): void {
    for (let count = 0; count < 40 && leader.promisedView === 0; count++) {
      leader.submit(envelopeOf(`own ${String(count)}`));
      const vote = leader.replica.step({ kind: 'drained', ...leader.moment }).find((effect) => effect.kind === 'vote');
      const proposal = leader.signAs(0, vote!.draft) as Verified;
      leader.pass(diskMs).receive(proposal).pass(votesMs).votesFor(proposal);
    }
  }

  it.each([
    ['hands over if they wait for its disk', 100, 5, 1],
    ['stays if they wait for the votes of the others', 5, 100, 0],
  ])('%s', (_, diskMs, votesMs, promised) => {
    const leader = new PacedMember(0).pass(TERM_MS);
    serve(leader, diskMs, votesMs);
    expect(leader.promisedView).toBe(promised);
  });
});
