import { Script } from './testing/script';

const MEMBERS = [0, 1, 2, 3];

/** Returns a swarm that has been quiet for a while, and whose next heartbeats are due. */
function quietSwarm(): Script {
  const script = new Script();
  for (const member of MEMBERS) script.states.set(member, { quietIntervalMs: 1_000 });
  for (let second = 0; second < 20; second++) {
    for (const member of MEMBERS) script.status(member);
    script.atMs += 1_005;
    expect(script.threats()).toHaveLength(0);
  }
  script.states.clear();
  return script;
}

function decideWithoutMember3(script: Script): string[] {
  for (let index = 0; index < 9; index++) script.decide([String(index)], { member: 3, tookMs: 150 });
  script.pass(2_000);
  return script.threats();
}

describe('attack detection in a cluster that sends heartbeats less often while idle', () => {
  it('reports a member that sends a flood of messages between two heartbeats', () => {
    const script = quietSwarm();
    for (let index = 0; index < 400; index++) script.send('commit', 3, { sequence: 1_000 + index });
    expect(script.threats()).toEqual(['message-flooding n3']);
  });

  it('detects a member that withholds its votes once requests resume', () => {
    expect(decideWithoutMember3(quietSwarm())).toEqual(['selective-participation (n3)']);
  });

  it('does not report a member for withholding votes if it was briefly unresponsive just as client requests resumed', () => {
    const script = quietSwarm();
    script.states.set(3, { quietIntervalMs: 1_000 });
    script.status(3);
    script.states.clear();
    script.quiet.add(3);
    script.pass(600);
    script.quiet.clear();
    expect(decideWithoutMember3(script)).toHaveLength(0);
  });
});
