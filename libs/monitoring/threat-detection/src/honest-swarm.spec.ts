import { NULL_DIGEST } from '@concordat/protocol';
import { batchOf, digestOf, request, Script } from './testing/script';
import { ThreatTracker } from './threat-tracker';

const FOLLOWERS = [1, 2, 3];

function relay(script: Script, name: string): void {
  script.send('requests', 1, { digest: digestOf(name), envelopes: [request(name)] });
  for (const member of FOLLOWERS) script.states.set(member, { waiting: [name] });
}

/** Evaluates the detectors every 100 ms, and returns the kinds and levels that were reported. */
function reportsWithin(script: Script, forMs: number): string[] {
  const tracker = new ThreatTracker();
  const reports = new Set<string>();
  for (const endMs = script.atMs + forMs; script.atMs < endMs;) {
    for (const { kind, level } of tracker.update(script.detectors.look(script.atMs), script.atMs))
      reports.add(`${kind} ${level}`);
    script.pass(100);
  }
  return [...reports];
}

describe('a leader that proposes a null batch while a request waits', () => {
  function threatsAfter(happen: (script: Script) => void): string[] {
    const script = new Script();
    relay(script, 'a');
    script.pass(500);
    script.send('prePrepare', 0, { digest: NULL_DIGEST });
    script.send('viewChange', 1, { view: 1 });
    happen(script);
    script.pass(1_300);
    return script.threats();
  }
  const announceEnd = (members: readonly number[]) => (script: Script) => {
    for (const member of members) script.send('checkpoint', member, { content: { boundary: 48 } });
  };

  it('is not accused if the epoch is ending', () => {
    expect(threatsAfter(announceEnd([1, 2]))).toEqual([]);
  });

  it('is not accused if the next epoch has begun', () => {
    expect(threatsAfter((script) => script.beginEpoch())).toEqual([]);
  });

  it('is accused if it alone announces the end of the epoch', () => {
    expect(threatsAfter(announceEnd([0]))).toEqual(['censorship n0']);
  });
});

describe('a leader that proposes each request late', () => {
  /** The members in `late` vote 160 ms after each proposal. */
  function threatsWith(idleMs: number, late: readonly number[], to?: string): string[] {
    const script = new Script();
    for (let index = 0; index < 6; index++) {
      relay(script, `r${index}`);
      script.pass(idleMs);
      script.send('prePrepare', 0, { batch: batchOf(`r${index}`) }, to);
      for (const member of FOLLOWERS) if (!late.includes(member)) script.send('prepare', member);
      script.pass(160);
      for (const member of late) script.send('prepare', member);
      script.executed++;
    }
    return script.threats();
  }

  it('is not accused if the distance between the members explains the delay', () => {
    expect(threatsWith(300, FOLLOWERS)).toEqual([]);
  });

  it('is accused if the delay far exceeds the distance between the members', () => {
    expect(threatsWith(700, FOLLOWERS)).toEqual(['slow-leader n0']);
  });

  it('is accused although one other member votes late', () => {
    expect(threatsWith(300, [3])).toEqual(['slow-leader n0']);
  });

  it('is accused although it delays the votes by sending its proposals to one member', () => {
    expect(threatsWith(300, FOLLOWERS, 'n1')).toEqual(['slow-leader n0']);
  });

  it.each([
    ['is accused although one other member pauses', [3], ['slow-leader n0']],
    ['is not accused just after more than f members have paused', [2, 3], []],
  ])('%s', (_, paused, threats) => {
    const script = new Script();
    for (const member of paused) script.quiet.add(member);
    script.pass(300);
    script.quiet.clear();
    script.pass(2_000);
    for (let index = 0; index < 5; index++) {
      relay(script, `r${index}`);
      script.pass(300);
      script.decide([`r${index}`]);
    }
    expect(script.threats()).toEqual(threats);
  });
});

describe('threat detection in an honest swarm', () => {
  it("does not compare a resent VIEW-CHANGE with the previous epoch's views", () => {
    const script = new Script();
    script.view = 5;
    script.pass(2_500);
    script.beginEpoch();
    script.pass(100);
    for (let count = 0; count < 9; count++) script.send('viewChange', 2, { view: 1 });
    expect(script.threats()).toEqual([]);
  });

  it('reports no replay if old votes are resent to a member after a quick restart', () => {
    const script = new Script();
    script.decide(['a']);
    script.pass(2_500);
    script.states.set(1, { number: 1n << 32n });
    script.pass(100);
    for (let count = 0; count < 9; count++) script.send('commit', 2, { sequence: 1, digest: digestOf('a') }, 'n1');
    expect(script.threats()).toEqual([]);
  });

  it('keeps the level low when a member returns after a long time, before its peers report it as reachable', () => {
    const script = new Script();
    script.quiet.add(3);
    script.pass(1_000);
    for (const member of [0, 1, 2]) script.states.set(member, { unheard: [3] });
    expect(reportsWithin(script, 9_000)).toEqual(['network-partition low']);
    script.quiet.clear();
    expect(reportsWithin(script, 400)).toEqual(['network-partition low']);
  });

  it('keeps the level low if one member lags in receiving, and raises it once its peers do not receive it either', () => {
    const script = new Script();
    script.states.set(3, { unheard: [0, 1, 2] });
    expect(reportsWithin(script, 3_000)).toEqual(['network-partition low']);
    for (const member of [0, 1, 2]) script.states.set(member, { unheard: [3] });
    expect(reportsWithin(script, 3_000)).toContain('network-partition high');
  });

  it('gives a new member a minute to start before it is reported as down', () => {
    const script = new Script();
    script.threats();
    script.beginEpoch(1);
    for (const member of [0, ...FOLLOWERS]) script.states.set(member, { unheard: [4] });
    expect(reportsWithin(script, 60_000)).toEqual([]);
    expect(reportsWithin(script, 1_000)).toEqual(['network-partition low']);
  });

  it('keeps the level low if a member does not vote because it alone has requested a view change', () => {
    const script = new Script();
    script.states.set(2, { promisedView: 1 });
    for (let index = 0; index < 12; index++) script.decide([`r${index}`], { member: 2 });
    expect(reportsWithin(script, 1_200)).toEqual(['selective-participation low']);
  });

  it.each([
    ['reports no flood if a lagging member fetches as fast as it is supplied', 0, []],
    ['reports the same fetches as a flood if the member does not lag', 9_000, ['message-flooding n3']],
  ])('%s', (_, sequence, threats) => {
    const script = new Script();
    script.executed = 9_000;
    script.states.set(3, { sequence });
    script.pass(6_000);
    for (let index = 0; index < 400; index++) {
      script.send('fetch', 3, { origin: 'n3', digest: digestOf(`fetch ${index}`) }, 'n1');
      script.send('decided', 1, { sequence: index }, 'n3');
    }
    expect(script.threats()).toEqual(threats);
  });
});
