import { WAITING_IN_STATUS_MAX } from '@concordat/protocol';
import { request, Script } from './testing/script';

const requests = (count: number, from = 0): string[] => Array.from({ length: count }, (_, at) => `r${from + at}`);

let script: Script;
const relay = (names: readonly string[]): unknown =>
  script.send('requests', 0, { envelopes: names.map(request), digest: request(`relay ${names[0]}`).id });
function report(names: readonly string[], members = [1, 2, 3]): void {
  for (const member of members) script.states.set(member, { waiting: names.slice(0, WAITING_IN_STATUS_MAX) });
}

beforeEach(() => {
  script = new Script();
});

describe('the age of the oldest waiting request', () => {
  it('is a threat without an accused member while a leader orders a backlog one request at a time', () => {
    const backlog = requests(200);
    relay(backlog);
    while (backlog.length > 80) {
      report(backlog.slice(1));
      script.decide(backlog.splice(0, 1), { tookMs: 50 });
    }
    expect(script.threats()).toEqual(['slow-leader']);
    report([]);
    script.decide(backlog);
    expect(script.threats()).toEqual([]);
  });

  it('is no threat under a lasting overload in which each request waits two seconds', () => {
    for (let round = 0; round < 100; round++) {
      relay(requests(10, 10 * round));
      report(requests(Math.min(200, 10 * round), 10 * Math.max(0, round - 19)));
      script.decide(round < 20 ? [`other ${round}`] : requests(10, 10 * (round - 20)));
    }
    expect(script.threats()).toEqual([]);
  });

  it.each([
    [[3], []],
    [[2, 3], ['slow-leader']],
  ])('reported across a view change by the members %j gives the threats %j', (members, threats) => {
    report(['stuck'], members);
    script.pass(3_000);
    script.view++;
    script.pass(3_000);
    expect(script.threats()).toEqual(threats);
  });

  it('keeps growing when a member pauses briefly', () => {
    report(['stuck'], [1, 2]);
    script.pass(3_000);
    script.quiet.add(1);
    script.pass(300);
    script.quiet.clear();
    script.pass(3_000);
    expect(script.threats()).toEqual(['slow-leader']);
  });

  it('does not count from a relay that only the monitor received', () => {
    relay(requests(100));
    script.pass(10_000);
    for (const from of [0, 50]) {
      report(requests(50, from));
      script.pass(100);
      expect(script.threats()).toEqual([]);
    }
  });
});
