import { type MessageKind, type Signed } from '@concordat/protocol';
import { FakeMember } from '../testing/fake-member';
import { type LiveEvent } from './frames';
import { LiveEvents } from './live-events';
import { MessageEvents } from './member-events';

describe('the events that a member streams to clients about consensus messages', () => {
  const { committee } = new FakeMember();

  const said = (kind: MessageKind, fields: object = {}): Signed => {
    const place = { epoch: 0, view: 2, sequence: 5, digest: 'd'.repeat(64), sender: 0, signature: new Uint8Array(64) };
    return { ...place, kind, ...fields } as unknown as Signed;
  };
  const envelope = { signer: { kind: 'gateway', nodeId: 'n1', acceptedView: 2 }, firstNonce: 8n, requests: [{}, {}] };
  const batch = { envelopes: [envelope] };
  const vote = { view: 2, sequence: 5, digest: 'd'.repeat(64) };

  it.each([
    {
      name: 'a PRE-PREPARE emits an event with the leader and the proposal ids',
      heard: [said('prePrepare', { batch })],
      told: [{ type: 'proposal', ...vote, leader_node: 'n0', proposals: ['n1:2:8', 'n1:2:9'] }],
    },
    { name: 'a PRE-PREPARE without its batch emits no event', heard: [said('prePrepare')], told: [] },
    {
      name: 'a duplicate vote emits only one event',
      heard: [said('commit'), said('commit'), said('commit', { sender: 3 })],
      told: [
        { type: 'vote', ...vote, voter: 'n0', phase: 'commit' },
        { type: 'vote', ...vote, voter: 'n3', phase: 'commit' },
      ],
    },
    {
      name: "the member's own vote also emits a phase event",
      own: [said('vote', { sender: 1 })],
      told: [
        { type: 'vote', ...vote, voter: 'n1', phase: 'prepare' },
        { type: 'phase', ...vote, phase: 'prepare' },
      ],
    },
    { name: 'a heartbeat emits no event', heard: [said('status')], told: [] },
  ])('$name', ({ heard = [], own = [], told }) => {
    const live = new LiveEvents();
    const frames: unknown[] = [];
    const events = new Set<LiveEvent>(['proposal', 'phase', 'vote']);
    live.listen({ events, onEvent: (_, bytes) => frames.push(JSON.parse(new TextDecoder().decode(bytes))) });
    const messages = new MessageEvents(live, () => committee);
    for (const message of heard) messages.onReceived(message);
    for (const message of own) messages.onSent(message);
    expect(frames).toEqual(told);
  });
});
