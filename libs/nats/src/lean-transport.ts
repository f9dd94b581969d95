import { deferred } from 'nats';
import { NodeTransport } from 'nats/lib/src/node_transport';

/**
 * The client's transport with less work for each read and write: nats.js 2.29 is compiled for runtimes without async generators, and
 * makes a promise for each write that nobody awaits.
 */
export class LeanTransport extends NodeTransport {
  override async *iterate(): AsyncIterableIterator<Uint8Array> {
    for (;;) {
      for (let chunk = this.yields.shift(); chunk !== undefined; chunk = this.yields.shift()) yield chunk;
      if (this.done) return;
      this.signal = deferred();
      await this.signal;
    }
  }

  /** A write that fails ends the socket, which is how the client learns of it. */
  override send(frame: Uint8Array): void {
    // The client takes the socket away a moment before it counts as closed.
    const socket = this.socket as typeof this.socket | undefined;
    if (!this.isClosed) socket?.write(frame);
  }
}
