import { type Socket } from 'node:net';
import { type BrokerProxy, type Direction, openBrokerProxy } from '../broker-proxy';
import { FrameReader, type Frame } from './nats-frames';

/** The filter's decision for a message: drop it, or forward it after this many milliseconds. */
type FilterDecision = 'lost' | number;
/** Decides whether a message is dropped, delayed or forwarded immediately. */
export type MessageFilter = (direction: Direction, subject: string) => FilterDecision;

/** The maximum total size of delayed messages. Above this limit, messages are forwarded immediately. */
const LATE_BYTES_MAX = 16 * 1024 * 1024;

/** Starts a proxy to the broker that can drop or delay individual messages. The member's connection stays open. */
export function openFilteringLink(natsUrl: string, filter: MessageFilter): Promise<BrokerProxy> {
  let lateBytes = 0;

  function pass(direction: Direction, { bytes, subject }: Frame, to: Socket): void {
    const decision = subject === undefined ? 0 : filter(direction, subject);
    if (decision === 'lost') return;
    if (decision === 0 || lateBytes + bytes.length > LATE_BYTES_MAX) {
      to.write(bytes);
      return;
    }
    lateBytes += bytes.length;
    setTimeout(() => {
      lateBytes -= bytes.length;
      if (!to.destroyed) to.write(bytes);
    }, decision);
  }

  return openBrokerProxy(natsUrl, (from, to, direction) => {
    const reader = new FrameReader();
    from.setNoDelay(true);
    from.on('data', (chunk: Buffer) => {
      try {
        for (const frame of reader.take(chunk)) pass(direction, frame, to);
      } catch {
        // The data does not follow the NATS protocol.
        from.destroy();
      }
      if (to.writableNeedDrain) from.pause();
    });
    to.on('drain', () => from.resume());
  });
}
