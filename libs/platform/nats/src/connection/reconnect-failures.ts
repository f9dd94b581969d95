/** The limits keep a health response small, because a server chooses its error texts and advertises other servers. */
export const FAILED_SERVERS_MAX = 16;
export const REASON_LENGTH_MAX = 400;

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/CONNECTION_REFUSED/, 'Check that the server is running'],
  [/alert.*(certificate|unknown ca)/i, 'The server rejects the certificate in NATS_TLS_CERT_FILE'],
  [/after the TLS handshake/, 'Check that the server accepts the certificate in NATS_TLS_CERT_FILE'],
  [/certificate has expired/, "Renew the server's certificate, or the one in NATS_TLS_CA_FILE"],
  [
    /self.signed|unable to (get|verify)|signature failure/,
    "Put the server's certificate authority in NATS_TLS_CA_FILE",
  ],
  [/Authorization Violation/i, "Check that the server's configuration lists this process's credentials"],
];

function reasonOf(cause: Error): string {
  // An error of OpenSSL has a short `reason`. Its message also contains a thread id and a source file.
  const { reason = cause.message } = cause as { readonly reason?: string };
  const text = reason
    .replace(/[\p{Cc}\p{Cf}]+/gu, ' ')
    .trim()
    .slice(0, REASON_LENGTH_MAX);
  const advice = ADVICE.find(([pattern]) => pattern.test(text))?.[1];
  return advice === undefined ? text : `${text}. ${advice}`;
}

/** The latest reason why each NATS server could not be reached, since the connection was lost. */
export class ReconnectFailures {
  private readonly reasons = new Map<string, string>();

  add(server: string, cause: Error): void {
    if (this.reasons.has(server) || this.reasons.size < FAILED_SERVERS_MAX) this.reasons.set(server, reasonOf(cause));
  }

  clear(): void {
    this.reasons.clear();
  }

  /** Returns one message for each server. */
  messages(): readonly string[] {
    return [...this.reasons].map(([server, reason]) => `cannot reconnect to the NATS server ${server}: ${reason}`);
  }
}
