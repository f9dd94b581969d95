import { connectBus, type NatsBus, type NatsServer } from '@concordat/nats';
import { startTestBroker } from '@concordat/tooling/testing';
import { until } from '@concordat/until';
import { type BrokerProxy } from '../broker-proxy';
import { openFilteringLink, type MessageFilter } from './filtering-link';
import { FrameReader } from './nats-frames';

describe('the NATS frame reader', () => {
  const text =
    'INFO {"a":1}\r\nPUB a.b 5\r\nPUB \n\r\nMSG c.d 7 reply 2\r\nhi\r\nHMSG e 1 12 14\r\nNATS/1.0\r\n\r\nhi\r\nPING\r\n+OK\r\n' +
    'HPUB f inbox 12 12\r\nNATS/1.0\r\n\r\n\r\nUNSUB 1\r\n';
  const subjects = [undefined, 'a.b', 'c.d', 'e', undefined, undefined, 'f', undefined];

  it.each([1, 2, 7, 1_000])('splits a stream into frames regardless of payload, with chunks of %i bytes', (size) => {
    const reader = new FrameReader();
    const bytes = Buffer.from(text);
    const frames = [];
    for (let at = 0; at < bytes.length; at += size) frames.push(...reader.take(bytes.subarray(at, at + size)));
    expect(frames.map(({ subject }) => subject)).toEqual(subjects);
    expect(Buffer.concat(frames.map((frame) => frame.bytes)).toString()).toBe(text);
  });

  it.each([
    ['a NATS protocol line is too long', 'x'.repeat(70_000)],
    ['a NATS payload', 'PUB a 999999999999\r\n'],
  ])('rejects an oversized protocol line or payload (error text: "%s")', (says, sent) =>
    expect(() => new FrameReader().take(Buffer.from(sent))).toThrow(says),
  );
});

describe('the fault-injecting NATS proxy', () => {
  let broker: NatsServer;
  let link: BrokerProxy;
  let member: NatsBus;
  let other: NatsBus;
  let judge: MessageFilter = () => 0;
  const heard: string[] = [];

  beforeAll(async () => {
    broker = await startTestBroker();
    link = await openFilteringLink(broker.url, (direction, subject) => judge(direction, subject));
    member = await connectBus({ url: link.url, name: 'member' });
    other = await connectBus({ url: broker.url, name: 'other' });
    for (const [name, bus] of Object.entries({ member, other })) {
      bus.subscribe('t.>', (bytes, subject) => heard.push(`${name} ${subject} ${Buffer.from(bytes).toString()}`));
      await bus.flush();
    }
  });
  beforeEach(() => heard.splice(0));
  afterAll(async () => {
    await member.close();
    await other.close();
    link.close();
    await broker.stop();
  });

  const say = (bus: NatsBus, subject: string, text: string): boolean => bus.publish(subject, Buffer.from(text));

  it('drops only the messages that its filter selects by direction and subject', async () => {
    judge = (direction, subject) => (`${direction} ${subject}` === 'out t.vote' || direction === 'in' ? 'lost' : 0);
    say(member, 't.vote', '1');
    say(member, 't.status', '2');
    // Wait until the proxy has handled the earlier messages. The broker responds to a flush only after it has received
    // them.
    await member.flush();
    say(other, 't.vote', '3');
    // The proxy must drop the member's copy before the next test changes the filter.
    await other.flush();
    await member.flush();
    await until('both are heard', () => heard.length === 2);
    expect(heard).toEqual(['other t.status 2', 'other t.vote 3']);
  });

  it('delays messages without reordering them', async () => {
    judge = (direction) => (direction === 'out' ? 60 : 0);
    const startMs = performance.now();
    say(member, 't.a', 'x'.repeat(200_000));
    say(member, 't.b', 'y');
    await until('all is heard', () => heard.length === 4);
    expect(performance.now() - startMs).toBeGreaterThan(50);
    expect(heard.filter((line) => line.startsWith('other')).map((line) => line.slice(6, 9))).toEqual(['t.a', 't.b']);
  });
});
