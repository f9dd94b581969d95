import { batchOf, digestOf, request, Script } from './testing/script';

/** A test case: a scenario, and the threats that are expected after it. */
interface Row {
  readonly name: string;
  readonly members?: number;
  readonly play: (script: Script) => void;
  readonly threats: readonly string[];
}

const times = (count: number, play: (index: number) => void): void => {
  for (let index = 0; index < count; index++) play(index);
};

const play = (rows: readonly Row[]): void => {
  it.each(rows)('$name', ({ members, play: act, threats }) => {
    const script = new Script(members);
    act(script);
    expect(script.threats()).toEqual(threats);
  });
};

const votes = (script: Script, count: number, sender = 3, to?: string): void =>
  times(count, (index) => script.send('commit', sender, { sequence: 1_000 + index }, to));

/** Plays a scenario in which the swarm decides 400 sequences in 4 s, but only one member's votes are observed. */
const voteAlone = (s: Script): void =>
  times(40, () => {
    times(10, () => {
      s.executed++;
      for (const kind of ['prepare', 'commit'] as const) s.send(kind, 3, { sequence: s.executed });
    });
    s.pass(100);
  });

describe('message flood detection', () => {
  play([
    {
      name: 'accuses a member that signs far more messages than the others',
      play: (s) => votes(s, 400),
      threats: ['message-flooding n3'],
    },
    {
      name: 'reports nothing if all members send at the same high rate',
      play: (s) => times(4, (sender) => votes(s, 400, sender)),
      threats: [],
    },
    {
      name: 'reports nothing for many copies of one signed message',
      play: (s) => times(400, () => s.send('commit', 3, { sequence: 1_000 })),
      threats: [],
    },
    {
      name: "reports nothing if only one member's votes arrive, but their rate matches the reported decisions",
      play: (s) => voteAlone(s),
      threats: [],
    },
    {
      name: 'suspects the sender without accusing it if no message of any other member arrives',
      play: (s) => {
        for (const hidden of [0, 1, 2]) s.quiet.add(hidden);
        voteAlone(s);
      },
      threats: ['message-flooding (n3)'],
    },
    {
      name: 'drops the suspicion when messages of the other members arrive again',
      play: (s) => {
        for (const hidden of [0, 1, 2]) s.quiet.add(hidden);
        voteAlone(s);
        s.quiet.clear();
        s.pass(100);
      },
      threats: [],
    },
    {
      name: 'reports nothing if a member sends many decisions in response to a fetch request',
      play: (s) => {
        s.send('fetch', 1, { origin: 'n1', number: 1n, digest: digestOf('ask') }, 'n3');
        times(400, (index) => s.send('decided', 3, { sequence: index + 1 }, 'n1'));
      },
      threats: [],
    },
    {
      name: 'accuses a member that sends many unrequested decisions',
      play: (s) => times(400, (index) => s.send('decided', 3, { sequence: index + 1 }, 'n1')),
      threats: ['message-flooding n3'],
    },
    {
      name: 'accuses a member that forwards many empty request lists',
      play: (s) => times(400, (index) => s.send('requests', 3, { sequence: index, envelopes: [] })),
      threats: ['message-flooding n3'],
    },
  ]);
});

describe('replay detection', () => {
  play([
    {
      name: 'reports repeated status messages without accusing a member',
      play: (s) => {
        const old = s.status(2);
        times(3, () => s.send('status', 2, { ...old }));
      },
      threats: ['replay'],
    },
    {
      name: 'reports repeated old votes that no member needs',
      play: (s) => {
        s.decide(['a']);
        s.pass(2_500);
        times(3, () => s.send('commit', 2, { sequence: 1, digest: digestOf('a') }));
      },
      threats: ['replay'],
    },
    {
      name: 'ignores old votes that are resent to a lagging member',
      play: (s) => {
        s.states.set(1, { sequence: 0 });
        s.decide(['a']);
        s.pass(2_500);
        times(9, () => s.send('commit', 2, { sequence: 1, digest: digestOf('a') }, 'n1'));
      },
      threats: [],
    },
    {
      name: 'ignores old votes that are resent by a lagging member',
      play: (s) => {
        s.states.set(2, { sequence: 0 });
        s.decide(['a']);
        s.pass(2_500);
        times(9, () => s.send('commit', 2, { sequence: 1, digest: digestOf('a') }, 'n1'));
      },
      threats: [],
    },
    {
      name: "ignores a restarted member's repeated VIEW-CHANGE for a view that the others have entered",
      play: (s) => {
        const asks = { view: 1, sequence: 0, digest: digestOf('asks') };
        s.send('viewChange', 2, asks);
        s.view = 1;
        s.states.set(2, { view: 0 });
        s.pass(2_500);
        for (const to of ['n0', 'n1', 'n3']) s.send('viewChange', 2, asks, to);
      },
      threats: [],
    },
  ]);
});

describe('malformed traffic detection', () => {
  play([
    {
      name: 'reports messages with invalid signatures without accusing a member',
      play: (s) => times(5, () => s.notice({ kind: 'refused', code: 'bad_signature', signedBy: undefined })),
      threats: ['malformed-traffic'],
    },
    {
      name: 'accuses the member that signed invalid content',
      play: (s) => times(5, () => s.notice({ kind: 'refused', code: 'inauthentic_request', signedBy: 'n2' })),
      threats: ['malformed-traffic n2'],
    },
    {
      name: 'ignores messages from an unknown epoch',
      play: (s) => times(50, () => s.notice({ kind: 'refused', code: 'wrong_epoch', signedBy: undefined })),
      threats: [],
    },
  ]);
});

describe('threat reports from equivocation evidence', () => {
  const prove = (s: Script, accused: string, id = 'a'): void =>
    s.notice({ kind: 'proof', accused, id: id.repeat(64), reason: 'two votes' });
  play([
    { name: 'name the accused member', play: (s) => prove(s, 'n1'), threats: ['equivocation n1'] },
    {
      name: 'end a minute after the evidence arrived',
      play: (s) => {
        prove(s, 'n1');
        s.atMs += 61_000;
        s.pass(200);
      },
      threats: [],
    },
    {
      name: 'include a coordinated attack if two members equivocate at the same time',
      members: 7,
      play: (s) => {
        prove(s, 'n1');
        prove(s, 'n5', 'b');
      },
      threats: ['equivocation n1', 'equivocation n5', 'coordinated-attack n1 n5'],
    },
  ]);
});

describe('detection of withheld votes', () => {
  const withhold = (s: Script, count: number): void => times(count, (index) => s.decide([`r${index}`], { member: 2 }));
  play([
    {
      name: 'suspects the member without accusing it, because the broker may have lost the votes',
      play: (s) => {
        withhold(s, 12);
        s.pass(1_200);
      },
      threats: ['selective-participation (n2)'],
    },
    {
      name: 'ignores a small number of missing votes',
      play: (s) => {
        withhold(s, 6);
        s.pass(1_200);
      },
      threats: [],
    },
    {
      name: 'ignores many missing votes within a very short period',
      play: (s) => {
        times(40, (index) => s.decide([`r${index}`], { member: 2, tookMs: 5 }));
        s.pass(1_200);
      },
      threats: [],
    },
    {
      name: 'ignores missing votes of a lagging member',
      play: (s) => {
        s.states.set(2, { sequence: 0 });
        withhold(s, 12);
        s.pass(1_200);
      },
      threats: [],
    },
    {
      name: 'ignores missing votes of a member that was offline',
      play: (s) => {
        times(12, (index) => {
          s.quiet.add(2);
          s.decide([`r${index}`], { member: 2, commitMs: 300 });
          s.quiet.delete(2);
          s.pass(100);
        });
        s.pass(1_200);
      },
      threats: [],
    },
    {
      name: 'ignores missing votes while the monitor itself loses messages',
      play: (s) => {
        times(12, (index) => {
          s.decide([`r${index}`], { member: 2 });
          s.notice({ kind: 'gap' });
        });
        s.pass(1_200);
      },
      threats: [],
    },
  ]);
});

describe('detection of a member that sends its broadcasts to only some members', () => {
  const whisper = (s: Script): void => {
    s.quiet.add(3);
    times(12, (index) => {
      s.pass(100);
      s.send('status', 3, { digest: digestOf(`w${index}`), number: 1n, unheard: [], waiting: [], slots: [] }, 'n0');
    });
  };
  play([
    { name: 'suspects the member without accusing it', play: whisper, threats: ['selective-participation (n3)'] },
    {
      name: 'accuses the member when more than f members report no messages from it',
      play: (s) => {
        for (const deaf of [1, 2]) s.states.set(deaf, { unheard: [3] });
        whisper(s);
      },
      threats: ['selective-participation n3'],
    },
  ]);
});

describe('detection of delayed votes', () => {
  const lag = (s: Script, commitMs: number): void => {
    times(12, (index) => s.decide([`r${index}`], { member: 1, commitMs }));
    s.pass(1_200);
  };
  play([
    {
      name: 'suspects a member whose votes are repeatedly 400 ms late',
      play: (s) => lag(s, 400),
      threats: ['timing-manipulation (n1)'],
    },
    {
      name: 'ignores a vote that has no other vote to be compared with',
      members: 1,
      play: (s) => times(40, (index) => s.decide([`r${index}`])),
      threats: [],
    },
    { name: 'ignores delays of 100 ms, which a slow disk can cause', play: (s) => lag(s, 100), threats: [] },
  ]);
});

describe('network partition detection', () => {
  const cut = (s: Script, ...sides: readonly (readonly number[])[]): void => {
    for (const side of sides)
      for (const member of side) s.states.set(member, { unheard: sides.filter((other) => other !== side).flat() });
  };
  play([
    {
      name: 'reports a lasting partition without accusing a member',
      play: (s) => {
        cut(s, [0, 1, 2], [3]);
        s.pass(200);
        s.threats();
        s.pass(600);
      },
      threats: ['network-partition'],
    },
    {
      name: 'ignores a brief loss of connectivity',
      play: (s) => {
        cut(s, [0, 1, 2], [3]);
        s.pass(200);
        s.threats();
        s.states.clear();
        s.pass(600);
      },
      threats: [],
    },
    {
      name: 'reports only a partition when a member is completely silent',
      play: (s) => {
        s.quiet.add(3);
        s.pass(1_600);
        cut(s, [0, 1, 2], [3]);
        s.pass(200);
        s.threats();
        s.pass(600);
      },
      threats: ['network-partition'],
    },
  ]);

  it('reports that a partition stops the swarm if neither side has a quorum', () => {
    const script = new Script();
    cut(script, [0, 1], [2, 3]);
    script.pass(200);
    const signs = script.detectors.look(script.atMs);
    expect(signs.filter(({ stopsTheSwarm }) => stopsTheSwarm === true).map(({ kind }) => kind)).toEqual([
      'network-partition',
    ]);
  });
});

const relay = (s: Script, ...names: readonly string[]): void => {
  s.send('requests', 1, { digest: digestOf(names.join()), envelopes: names.map(request) });
  for (const member of [1, 2, 3]) s.states.set(member, { waiting: names });
};
const giveUp = (s: Script): void => {
  for (const sender of [1, 2, 3]) s.send('viewChange', sender, { view: 1, digest: digestOf(`vc${sender}`) });
};

describe('detection of a leader that proposes nothing', () => {
  const wait = (s: Script): void => {
    relay(s, 'a');
    s.pass(500);
    giveUp(s);
  };
  play([
    {
      name: 'accuses the leader if members request a view change while it is reachable',
      play: (s) => {
        wait(s);
        s.pass(1_300);
      },
      threats: ['slow-leader n0'],
    },
    {
      name: 'does not accuse a leader that the members could not reach',
      play: (s) => {
        wait(s);
        for (const member of [1, 2, 3]) s.states.set(member, { unheard: [0] });
        s.pass(1_300);
      },
      threats: [],
    },
    {
      name: 'does not accuse a leader that was down',
      play: (s) => {
        s.quiet.add(0);
        wait(s);
        s.pass(1_300);
      },
      threats: [],
    },
  ]);
});

describe('detection of a leader that delays requests', () => {
  /**
   * Plays a scenario in which a request repeatedly waits without a decision. During each wait, only the members in
   * `speaking` send messages.
   */
  const stall = (s: Script, speaking: readonly number[]): void =>
    times(6, (index) => {
      relay(s, `r${index}`);
      s.pass(100);
      times(4, () => {
        s.atMs += 60;
        for (const member of speaking) s.status(member);
      });
      s.decide([`r${index}`]);
    });
  const order = (s: Script, waitMs: number): void =>
    times(6, (index) => {
      relay(s, `r${index}`);
      s.pass(waitMs);
      s.decide([`r${index}`]);
    });
  play([
    {
      name: 'accuses a leader that delays every request by 300 ms',
      play: (s) => order(s, 300),
      threats: ['slow-leader n0'],
    },
    { name: 'ignores delays of 100 ms', play: (s) => order(s, 100), threats: [] },
    {
      name: 'accuses a leader that delays its votes as well as its proposals',
      play: (s) =>
        times(6, (index) => {
          relay(s, `r${index}`);
          s.pass(300);
          s.send('commit', 0, { sequence: s.executed, digest: digestOf(`r${index - 1}`) });
          s.decide([`r${index}`], { member: 0 });
        }),
      threats: ['slow-leader n0'],
    },
    { name: 'ignores delays during which all members are stalled', play: (s) => stall(s, []), threats: [] },
    {
      name: 'accuses the leader even if one other member is silent during the delays',
      play: (s) => stall(s, [1, 3]),
      threats: ['slow-leader n0'],
    },
  ]);

  it.each([
    { pauses: 2, laterMs: 0, threats: ['slow-leader (n0)'] },
    { pauses: 1, laterMs: 0, threats: [] },
    { pauses: 2, laterMs: 3_000, threats: [] },
  ])(
    'reports $threats if members replace a leader $laterMs ms after $pauses pauses',
    ({ pauses, laterMs, threats }) => {
      const s = new Script();
      times(pauses, (index) => {
        s.quiet.add(0);
        relay(s, `first ${index}`);
        relay(s, `second ${index}`);
        s.pass(300);
        s.quiet.clear();
        const batch = batchOf(`first ${index}`);
        s.send('prePrepare', 0, { sequence: ++s.executed, digest: batch.digest, batch });
        s.decide([`second ${index}`]);
      });
      s.pass(laterMs);
      giveUp(s);
      s.pass(1_300);
      expect(s.threats()).toEqual(threats);
    },
  );
});

describe('censorship detection', () => {
  const passOver = (s: Script): void => {
    relay(s, 'left out');
    s.pass(200);
    times(4, (index) => {
      s.send('requests', 1, { digest: digestOf(`r${index}`), envelopes: [request(`r${index}`)] });
      s.decide([`r${index}`]);
    });
    giveUp(s);
  };
  play([
    {
      name: 'accuses a leader that skips a request and orders later ones',
      play: (s) => {
        passOver(s);
        s.pass(1_300);
      },
      threats: ['censorship n0'],
    },
    {
      name: 'does not accuse the leader if only one member reports the skipped request',
      play: (s) => {
        s.send('requests', 1, { digest: digestOf('x'), envelopes: [request('x')] });
        s.states.set(1, { waiting: ['x'] });
        s.pass(200);
        times(4, (index) => {
          s.send('requests', 1, { digest: digestOf(`r${index}`), envelopes: [request(`r${index}`)] });
          s.decide([`r${index}`]);
        });
        s.pass(1_300);
      },
      threats: [],
    },
  ]);
});

describe('threat detection after the monitor misses a proposal that was decided', () => {
  const lose = (s: Script): void => {
    relay(s, 'a');
    s.pass(200);
    s.executed++;
    s.states.clear();
  };
  const orderLater = (s: Script): void => {
    s.send('requests', 1, { digest: digestOf('r'), envelopes: [request('r')] });
    s.decide(['r']);
  };
  play([
    {
      name: 'does not accuse the leader at a later view change',
      play: (s) => {
        lose(s);
        s.pass(3_000);
        giveUp(s);
        s.pass(1_300);
      },
      threats: [],
    },
    {
      name: 'reports no censorship when later requests are ordered',
      play: (s) => {
        lose(s);
        s.pass(3_000);
        orderLater(s);
        s.pass(1_300);
      },
      threats: [],
    },
    {
      name: "reports no censorship if a later request is ordered before the members' next status messages",
      play: (s) => {
        lose(s);
        s.atMs += 150;
        orderLater(s);
        s.pass(1_300);
      },
      threats: [],
    },
  ]);
});
