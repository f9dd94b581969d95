import { bearerProtocol } from '@concordat/protocol';
import type { LiveFrame } from '../model/rounds';
import { accessToken } from './requests';

/**
 * The event types to subscribe to. If batches arrive too fast to show individually, the page subscribes to no events
 * and shows only the totals that it polls.
 */
const EVENTS = { slow: ['proposal', 'phase', 'vote', 'decided'], fast: [] };
const AGAIN_AFTER_MS = 2_000;
const TYPES = new Set(EVENTS.slow);

/**
 * A WebSocket to the server that reconnects automatically. While it is disconnected, the live page shows less detail,
 * but polling keeps the page correct.
 */
export class LiveStream {
  private socket: WebSocket | undefined;
  private isFast = false;

  constructor(private readonly onFrame: (frame: LiveFrame) => void) {}

  /** Connects, and reconnects whenever the connection closes. Call it only once. */
  open(): void {
    const url = new URL(`ws/page-${crypto.getRandomValues(new Uint32Array(1))[0] ?? 0}`, location.href);
    url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
    url.searchParams.set('events', this.events().join(','));
    const token = accessToken();
    const socket = new WebSocket(url, ['concordat.v1', ...(token === undefined ? [] : [bearerProtocol(token)])]);
    this.socket = socket;
    socket.onmessage = ({ data }) => {
      const frame = JSON.parse(String(data)) as LiveFrame;
      if (TYPES.has(frame.type)) this.onFrame(frame);
    };
    socket.onclose = () => setTimeout(() => this.open(), AGAIN_AFTER_MS);
  }

  /** Unsubscribes from events while batches arrive too fast to show, and subscribes again when the rate drops. */
  adapt(isFast: boolean): void {
    if (isFast === this.isFast) return;
    this.isFast = isFast;
    if (this.socket?.readyState === WebSocket.OPEN)
      this.socket.send(JSON.stringify({ type: 'subscribe', events: this.events() }));
  }

  private events(): readonly string[] {
    return this.isFast ? EVENTS.fast : EVENTS.slow;
  }
}
