import { type Socket } from 'node:net';
import { type BrokerProxy, openBrokerProxy } from '../broker-proxy';

/** The interval between two forwarded chunks. */
const PORTION_MS = 20;
/** The maximum number of queued bytes per connection and direction. Above this limit, the sender is paused. */
const QUEUE_BYTES_MAX = 32 * 1024;

/** Forwards data from one socket to the other, at most `portionBytes` per interval. */
function trickle(from: Socket, to: Socket, portionBytes: number): void {
  let waiting = Buffer.alloc(0);
  from.on('data', (bytes: Buffer) => {
    waiting = Buffer.concat([waiting, bytes]);
    if (waiting.length > QUEUE_BYTES_MAX) from.pause();
  });
  const timer = setInterval(() => {
    if (waiting.length === 0) return;
    to.write(waiting.subarray(0, portionBytes));
    waiting = waiting.subarray(portionBytes);
    if (waiting.length <= QUEUE_BYTES_MAX) from.resume();
  }, PORTION_MS);
  from.on('close', () => clearInterval(timer));
}

/** Starts a proxy to the broker that limits each direction of each connection to `kbitPerS` kilobits per second. */
export function openThrottledLink(url: string, kbitPerS: number): Promise<BrokerProxy> {
  const portionBytes = Math.max(1, Math.round((kbitPerS * PORTION_MS) / 8));
  return openBrokerProxy(url, (from, to) => trickle(from, to, portionBytes));
}
