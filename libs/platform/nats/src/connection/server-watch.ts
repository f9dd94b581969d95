import { type NatsConnection } from 'nats';
import { toError } from '../deadline';
import { type NatsBus } from '../bus/nats-bus';
import { type Findings, ServerChoice, type Survey, type Trouble } from './server-choice';

/**
 * The separate connections over which the NATS servers are probed, by `host:port`. Servers that could not be reached
 * are omitted.
 */
export type Probes = ReadonlyMap<string, NatsConnection>;

/** The options of ServerWatch. */
export interface ServerWatchOptions {
  readonly bus: Pick<
    NatsBus,
    'connection' | 'status' | 'server' | 'ownServer' | 'servers' | 'switchTo' | 'connectProbe'
  >;
  /**
   * How long a connection problem must last before the servers are first compared, and (`guessAfterMs`) before the
   * process tries a server that scores no better.
   */
  readonly surveyAfterMs: number;
  readonly guessAfterMs: number;
  /** Returns the current symptom, if any. Called four times per second while more than one server is known. */
  readonly trouble: () => Trouble | undefined;
  readonly measure: (probes: Probes, current: string, survey: Survey) => Promise<Findings>;
  readonly logger: { warn(fields: object, message: string): void; info(fields: object, message: string): void };
}

const TICK_MS = 250;
/** With a single known server, a tick only checks whether that server has advertised another one. */
const SINGLE_SERVER_TICK_MS = 2_000;
/**
 * The maximum number of NATS servers that are probed in one comparison. A limit is needed because a server can
 * advertise any number of other servers.
 */
export const PROBES_MAX = 8;

/**
 * Moves a bus away from a NATS server that responds to pings but does not carry the swarm's messages, and back to the
 * preferred server once that works again. Servers are compared over separate connections, so the bus is affected only
 * by a switch.
 */
export class ServerWatch {
  private readonly choice: ServerChoice;
  private timer: NodeJS.Timeout | undefined;
  /** The probe connections. They stay open while a symptom lasts. */
  private readonly probes = new Map<string, NatsConnection>();
  private isSurveying = false;
  private isStopped = false;

  /** Starts monitoring immediately. */
  constructor(private readonly options: ServerWatchOptions) {
    const { bus, surveyAfterMs, guessAfterMs } = options;
    this.choice = new ServerChoice({
      own: bus.ownServer,
      surveyAfterMs,
      guessAfterMs,
      random: Math.random,
    });
    this.scheduleTick();
  }

  /** Stops watching and closes the separate connections. */
  stop(): void {
    this.isStopped = true;
    clearTimeout(this.timer);
    this.closeProbes();
  }

  private scheduleTick(): void {
    const delayMs = this.options.bus.servers().length < 2 ? SINGLE_SERVER_TICK_MS : TICK_MS;
    this.timer = setTimeout(() => this.tick(), delayMs).unref();
  }

  private tick(): void {
    this.scheduleTick();
    const { bus } = this.options;
    if (bus.status() !== 'connected' || bus.servers().length < 2) return;
    const trouble = this.options.trouble();
    const survey = this.choice.observe(performance.now(), bus.server, trouble);
    if (this.isSurveying) return;
    if (survey === undefined) {
      if (trouble === undefined) this.closeProbes();
      return;
    }
    this.isSurveying = true;
    void this.survey(survey).finally(() => (this.isSurveying = false));
  }

  private async survey(survey: Survey): Promise<void> {
    const { bus, measure, logger } = this.options;
    const from = bus.server;
    // When checking whether the process can return to its preferred server, probe that server first. If it is still
    // down, skip the other servers.
    const isWorthwhile = !survey.isReturn || (await this.openProbe(bus.ownServer));
    const servers = isWorthwhile ? [...new Set([from, ...bus.servers()])].slice(0, PROBES_MAX) : [];
    await Promise.all(servers.map((server) => this.openProbe(server)));
    const probes = new Map([...this.probes].filter(([server]) => servers.includes(server)));
    // If the current server accepts no new connection, probe it over the bus's existing connection.
    if (isWorthwhile && !probes.has(from)) probes.set(from, bus.connection);
    const findings = await measure(probes, from, survey).catch((thrown: unknown): Findings => {
      logger.warn({ err: toError(thrown) }, 'comparing the NATS servers failed');
      return { scores: new Map(), isUnexplained: false };
    });
    if (this.isStopped || bus.status() !== 'connected' || bus.server !== from) return;
    this.choice.observe(performance.now(), from, this.options.trouble());
    const to = this.choice.conclude(performance.now(), from, survey, findings);
    if (to === undefined) return;
    const fields = { from, to, scores: Object.fromEntries(findings.scores) };
    if (survey.isReturn) logger.info(fields, 'returning to the first NATS server');
    else logger.warn({ ...fields, reason: survey.trouble }, 'switching to another NATS server');
    bus.switchTo(to);
  }

  /** Opens a probe connection unless one is open. Returns false if the server is unreachable. */
  private async openProbe(server: string): Promise<boolean> {
    if (this.probes.get(server)?.isClosed() === false) return true;
    this.probes.delete(server);
    const probe = await this.options.bus.connectProbe(server).catch(() => undefined);
    if (probe !== undefined) this.probes.set(server, probe);
    if (this.isStopped) this.closeProbes();
    return this.probes.has(server);
  }

  private closeProbes(): void {
    for (const probe of this.probes.values()) void probe.close();
    this.probes.clear();
  }
}
