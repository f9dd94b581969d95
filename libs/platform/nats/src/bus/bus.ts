/**
 * Handles one message. It is called synchronously, in order of arrival, and must not block.
 *
 * `bytes` is a view into the chunk that the socket delivered. Retaining it retains the whole chunk (up to 64 KiB), so
 * copy any data that must be kept. An exception is reported and does not end the subscription.
 */
export type BusHandler = (bytes: Uint8Array, subject: string) => void;

/** The options of a subscription. */
export interface SubscribeOptions {
  /** The queue group. Each message is delivered to only one subscriber of the group. */
  readonly queue?: string;
  /**
   * If true, the process works without this subscription, and stays ready if the broker rejects it. Set it for every
   * subject added after release 0.2.0, because broker configurations written by that release do not permit such
   * subjects.
   */
  readonly optional?: boolean;
}

/** An active subscription. It survives reconnects. */
export interface BusSubscription {
  readonly subject: string;
  /** Ends the subscription immediately. Further calls have no effect. */
  unsubscribe(): void;
}

/** The connection state of the bus. `closed` is final. */
export type BusState = 'connected' | 'disconnected' | 'closed';

/** The kinds of error that the broker reports. */
export type BusFaultCode = 'permission_denied' | 'authentication_failed' | 'protocol_error';

/** A connection event. */
export type BusStatus =
  | { readonly kind: 'connected'; readonly server: string; readonly reconnected: boolean }
  | { readonly kind: 'disconnected'; readonly server: string }
  | {
      readonly kind: 'fault';
      readonly code: BusFaultCode;
      /** The broker's error text or, if that is unavailable, the NATS client's error code. */
      readonly reason: string;
      /** The subject of a rejected publish or subscription. */
      readonly subject?: string;
    }
  | { readonly kind: 'lameDuck'; readonly server: string }
  | { readonly kind: 'closed'; readonly cause?: Error };

/** Counters since the bus was created. */
export interface BusStats {
  readonly sentMessages: number;
  readonly sentBytes: number;
  readonly receivedMessages: number;
  readonly receivedBytes: number;
  /** Publishes that were dropped because there was no connection. */
  readonly droppedDisconnected: number;
  /**
   * Publishes that were dropped because the amount of data that the broker had not yet acknowledged was at its limit.
   */
  readonly droppedOverflow: number;
  /** The number of successful reconnects. */
  readonly reconnects: number;
}

/** The options of a request. */
export interface RequestOptions {
  /** How long to wait for the response, in milliseconds. */
  readonly timeoutMs: number;
  readonly headers?: Readonly<Record<string, string>>;
}

/** The response to a request. */
export interface BusReply {
  readonly bytes: Uint8Array;
  /** Returns the value of a header. Absent if the response has no headers. */
  readonly header?: (name: string) => string | undefined;
  /** Set if the responding service reports an error in its headers (NATS services API). */
  readonly error?: { readonly status: number; readonly message: string };
}

/**
 * Delivers messages by subject, at most once: a message may be lost or delayed. Messages that one publisher sends on
 * one connection arrive in order. A sender that needs reliable delivery must retransmit (Spec §1).
 */
export interface Bus {
  /** The maximum payload size, in bytes. */
  readonly maxPayloadBytes: number;
  /** Returns the connection state. */
  status(): BusState;
  /** Returns the counters, for metrics. */
  stats(): BusStats;
  /**
   * Sends a message without waiting. Returns false if the message was dropped, because there is no connection or the
   * outbound limit is reached. The caller must not modify `bytes` afterwards. Throws PayloadTooLargeError or
   * InvalidSubjectError.
   */
  publish(subject: string, bytes: Uint8Array): boolean;
  /** Delivers every message of a subject, which may contain wildcards. Throws InvalidSubjectError and BusClosedError. */
  subscribe(subject: string, handler: BusHandler, options?: SubscribeOptions): BusSubscription;
  /**
   * Sends a request and returns the first response. Rejects with BusRequestError, PayloadTooLargeError or
   * InvalidSubjectError.
   */
  request(subject: string, bytes: Uint8Array, options: RequestOptions): Promise<BusReply>;
  /** Resolves when the broker has processed all earlier messages. Rejects with BusUnavailableError. */
  flush(): Promise<void>;
  /**
   * Delivers the received messages, sends the buffered ones, and closes the connection. It is safe to call more than
   * once.
   */
  close(): Promise<void>;
}

/**
 * Publishes a best-effort message, and returns true if it was sent. A message that exceeds the broker's size limit is
 * skipped instead of causing an exception, because an untrusted party may control the message's size.
 */
export const announce = (bus: Pick<Bus, 'maxPayloadBytes' | 'publish'>, subject: string, bytes: Uint8Array): boolean =>
  bytes.length <= bus.maxPayloadBytes && bus.publish(subject, bytes);
