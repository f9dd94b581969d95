import { BaseRpcContext } from '@nestjs/microservices';

/** The context of a request, available to handlers as `@Ctx() context: ServiceContext`. */
export class ServiceContext extends BaseRpcContext<
  [
    subject: string,
    header: (name: string) => string | undefined,
    payload: Uint8Array,
    reply?: string,
    member?: string | undefined,
  ]
> {
  /** The subject on which the request arrived. */
  get subject(): string {
    return this.args[0];
  }

  /** Returns the value of a header, or undefined if the header is absent. */
  header(name: string): string | undefined {
    return this.args[1](name);
  }

  /** The reply subject without its last token. NATS clients use one such prefix for all requests of a connection. */
  get inbox(): string {
    const reply = this.args[3] ?? '';
    return reply.slice(0, reply.lastIndexOf('.'));
  }

  /** The member that has proved that it sent the request, if any. */
  get member(): string | undefined {
    return this.args[4];
  }

  /** The raw bytes of the request, without Nest's envelope. */
  get payload(): Uint8Array {
    return this.args[2];
  }
}
