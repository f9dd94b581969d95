import { rmSync } from 'node:fs';
import { type Server, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { CliError, commandLine, EXIT, messageOf, systemCode, usageError } from '@concordat/tooling';
import { z } from 'zod';
import { type Added } from '../members/add-member';
import { type Replaced } from '../members/replace-member';
import { connectIn, controlPath, listenIn, type Listening } from './control-socket';
import { type LivePageHandler } from './live-page-handler';
import { requestStop, stopRequest } from './stop-request';

/** The connection limit. Every CLI command connects briefly, and scripts may run many commands concurrently. */
const CONNECTIONS_MAX = 256;
/** How long a new `concordat up` waits for a previous one that is stopping. */
const HANDOVER_TIMEOUT_MS = 20_000;
const ASKED_BYTES_MAX = 16 * 1024;

/**
 * A request from `concordat lab attack` to route members' broker connections through proxies (detours). A detour ends
 * when the control connection closes, so the members connect directly again even if `concordat lab attack` crashes.
 */
const detourRequest = z.strictObject({
  /** The broker URL for each member. Null restores the direct connection. */
  detours: z.record(
    z.string(),
    z
      .string()
      .regex(/^nats:\/\/127\.0\.0\.1:\d{1,5}$/, 'must be on this machine')
      .nullable(),
  ),
});
/** The request that `concordat member replace-node` sends. */
const replacement = z.strictObject({ replace: z.string() });
/** The request that `concordat member add-node --detach` sends. Null selects the next free name. */
const addition = z.strictObject({ add: z.string().nullable() });
/** Alternative broker URLs by member. */
export type Detours = z.input<typeof detourRequest>['detours'];
const refusal = z.strictObject({ error: z.string() });
const answer = z.union([refusal, z.strictObject({ nats_url: z.string() })]);
const added = z.strictObject({
  node_id: z.string(),
  epoch: z.number(),
  url: z.string(),
  pid: z.number().nullable(),
  warning: z.string().optional(),
});
const replaced = z.strictObject({ node_id: z.string(), epoch: z.number(), old_files: z.string() });

/** The operations that the control socket can perform on a local swarm. */
export interface Controlled {
  readonly natsUrl: string;
  readonly nodeIds: readonly string[];
  /** Connects a member to the broker through `natsUrl`, or directly if that is undefined. */
  readonly detour: (nodeId: string, natsUrl: string | undefined) => Promise<void>;
  /** Replaces a failed member, with a new key and an empty data directory. */
  readonly replace: (nodeId: string) => Promise<Replaced>;
  /** Starts a new member and makes it join the swarm. */
  readonly add: (nodeId: string | undefined) => Promise<Added>;
  /** Executes requests from the live page. */
  readonly page: Pick<LivePageHandler, 'parse' | 'handle'>;
}

/**
 * The server side of the control socket, in `concordat up`. While it listens, no other `up` can use the same directory.
 */
export class ControlServer {
  /** The socket path for the processes that `up` starts. */
  readonly path: string;
  private readonly server: Server;
  private readonly stopper = new AbortController();
  private swarm: Controlled | undefined;
  private readonly sockets = new Set<Socket>();
  /** The members that use a detour, each with the connection that requested it. */
  private readonly detourOwners = new Map<string, Socket>();

  private constructor({ server, path }: Listening) {
    this.server = server;
    this.path = path;
    server.maxConnections = CONNECTIONS_MAX;
    server.on('connection', (socket) => this.serve(socket));
  }

  /** Starts listening. Rejects with a CliError if another `concordat up` uses the directory. */
  static async listen(folder: string): Promise<ControlServer> {
    const path = controlPath(folder);
    try {
      return new ControlServer(await listenIn(folder));
    } catch (thrown) {
      if (systemCode(thrown) !== 'EADDRINUSE') throw usageError(`${path}: ${messageOf(thrown)}.`, { cause: thrown });
    }
    const outcome = await requestStop(folder, { stop: false }, HANDOVER_TIMEOUT_MS);
    if (outcome === 'refused' || outcome === 'timeout') {
      const message = `${folder} is in use: another \`concordat up\` runs this swarm.`;
      throw new CliError(EXIT.no, 'ALREADY_UP', message);
    }
    // The socket file was left behind by a process that was killed.
    rmSync(path, { force: true });
    return new ControlServer(await listenIn(folder));
  }

  /** Starts accepting control requests, once the swarm is running. */
  open(swarm: Controlled): void {
    this.swarm = swarm;
  }

  /** Aborts when the swarm should stop. */
  get stopping(): AbortSignal {
    return this.stopper.signal;
  }

  /** Stops accepting control requests. Detours are not undone, because the members are about to stop. */
  beginStop(): void {
    this.swarm = undefined;
    this.stopper.abort();
  }

  /** Closes the socket and all connections, which signals to waiting clients that the swarm has stopped. */
  async close(): Promise<void> {
    this.swarm = undefined;
    const closed = new Promise((resolved) => this.server.close(resolved));
    for (const socket of this.sockets) socket.destroy();
    await closed;
  }

  private serve(socket: Socket): void {
    this.sockets.add(socket);
    socket.on('error', () => undefined);
    // Handle requests sequentially, and release the connection's detours last.
    let work = Promise.resolve();
    let receivedBytes = 0;
    socket.on('data', (bytes) => {
      receivedBytes += bytes.length;
      if (receivedBytes > ASKED_BYTES_MAX) socket.destroy();
    });
    const lines = createInterface({ input: socket });
    // readline re-emits the socket's errors, and an unhandled error event would terminate the process.
    lines.on('error', () => undefined);
    lines.on('line', (line) => {
      work = work.then(async () => {
        const response = await this.answer(line, socket).catch((thrown: unknown) => ({ error: messageOf(thrown) }));
        if (response !== undefined && !socket.destroyed) socket.write(`${JSON.stringify(response)}\n`);
      });
    });
    socket.once('close', () => {
      this.sockets.delete(socket);
      void work.then(() => this.release(socket));
    });
  }

  private async answer(line: string, socket: Socket): Promise<object | undefined> {
    const asked = JSON.parse(line) as unknown;
    const { data: request } = stopRequest.safeParse(asked);
    if (request?.stop === true) this.beginStop();
    if (this.stopping.aborted) return request === undefined ? { error: 'the swarm is stopping' } : undefined;
    if (request !== undefined) return { error: 'the swarm keeps running, because no stop was requested' };
    const { swarm } = this;
    if (swarm === undefined) return { error: 'the swarm is not up yet' };
    const order = swarm.page.parse(asked);
    if (order !== undefined) return swarm.page.handle(order);
    const lost = replacement.safeParse(asked);
    if (lost.success) return swarm.replace(lost.data.replace);
    const wanted = addition.safeParse(asked);
    if (wanted.success) return swarm.add(wanted.data.add ?? undefined);
    const { detours } = detourRequest.parse(asked);
    for (const nodeId of Object.keys(detours)) {
      if (!swarm.nodeIds.includes(nodeId)) return { error: `this swarm has no member ${nodeId}` };
      if ((this.detourOwners.get(nodeId) ?? socket) !== socket)
        return { error: `${nodeId} is already rerouted by another command` };
    }
    for (const nodeId of Object.keys(detours)) this.detourOwners.set(nodeId, socket);
    await Promise.all(Object.entries(detours).map(([nodeId, url]) => swarm.detour(nodeId, url ?? undefined)));
    for (const [nodeId, url] of Object.entries(detours)) if (url === null) this.detourOwners.delete(nodeId);
    return { nats_url: swarm.natsUrl };
  }

  private async release(socket: Socket): Promise<void> {
    const { swarm } = this;
    if (swarm === undefined) return;
    const held = [...this.detourOwners].filter(([, asker]) => asker === socket).map(([nodeId]) => nodeId);
    await Promise.all(held.map((nodeId) => swarm.detour(nodeId, undefined)));
    for (const nodeId of held) this.detourOwners.delete(nodeId);
  }
}

/** A client for the control socket of a running `concordat up`. */
export class ControlClient {
  private readonly lines: AsyncIterator<string>;

  private constructor(private readonly socket: Socket) {
    this.lines = createInterface({ input: socket })
      .on('error', () => undefined)
      [Symbol.asyncIterator]();
  }

  /** Connects to the control socket. Rejects with a CliError if `concordat up` is not running. */
  static async connect(folder: string): Promise<ControlClient> {
    try {
      return new ControlClient(await connectIn(folder));
    } catch (thrown) {
      const message = `\`concordat up\` is not running for the swarm in ${folder}: start it with \`${commandLine('up', '--data', folder)}\`.`;
      throw new CliError(EXIT.unreachable, 'NOT_UP', message, { cause: thrown });
    }
  }

  /**
   * Routes members' broker connections through the given URLs until `close()`; null restores the direct connection.
   * Resolves with the broker's real address, and rejects with a CliError on failure.
   */
  async detour(detours: Detours): Promise<string> {
    return (await this.ask({ detours }, answer)).nats_url;
  }

  /** Replaces a failed member, and resolves when the member votes again. Rejects with a CliError on failure. */
  replace(nodeId: string): Promise<Replaced> {
    return this.ask({ replace: nodeId }, z.union([refusal, replaced]));
  }

  /** Adds a member, and resolves when the member votes. Rejects with a CliError on failure. */
  add(nodeId: string | undefined): Promise<Added> {
    return this.ask({ add: nodeId ?? null }, z.union([refusal, added]));
  }

  private async ask<T extends object>(
    what: object,
    schema: z.ZodType<T | z.output<typeof refusal>>,
  ): Promise<Exclude<T, { readonly error: string }>> {
    this.socket.write(`${JSON.stringify(what)}\n`);
    const line = await this.lines.next();
    const response = line.done === true ? { error: 'it has exited' } : schema.parse(JSON.parse(line.value));
    if ('error' in response)
      throw new CliError(
        EXIT.no,
        'NO_CONTROL',
        `the request to \`concordat up\` failed: ${response.error.replace(/\.$/, '')}.`,
      );
    return response as Exclude<T, { readonly error: string }>;
  }

  /** Closes the connection, which ends all detours that it requested. */
  close(): void {
    this.socket.destroy();
  }
}
