import { readFileSync } from 'node:fs';
import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { join } from 'node:path';
import { CliError, EXIT, messageOf, usageError } from '@concordat/tooling';
import { type IdentitySecret, parseSecret } from './identity-secrets';

/** The directory in which Kubernetes mounts a pod's service account credentials. */
const SERVICE_ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const ANSWER_WAIT_MS = 15_000;
const ANSWER_BYTES_MAX = 4 * 1024 * 1024;

interface Answer {
  readonly status: number;
  readonly text: string;
}

/**
 * A client for the Secrets in the pod's namespace. Methods reject with a CliError, whose message never includes the
 * content of a Secret.
 */
export class SecretStore {
  private constructor(
    private readonly url: URL,
    private readonly token: string,
    private readonly ca: string,
  ) {}

  /**
   * Creates a client that uses the pod's service account. `api` and `account` override the API address and the
   * credentials directory, for use outside a pod. Throws a CliError on failure.
   */
  static open(
    env: Readonly<Record<string, string | undefined>>,
    { api, account = SERVICE_ACCOUNT }: { readonly api?: string; readonly account?: string } = {},
  ): SecretStore {
    const host = env['KUBERNETES_SERVICE_HOST'];
    const base =
      api ?? (host && `https://${host.includes(':') ? `[${host}]` : host}:${env['KUBERNETES_SERVICE_PORT'] ?? 443}`);
    if (!base)
      throw usageError(
        'this command is not running in a Kubernetes pod: use `concordat setup secrets print` with `kubectl create -f -`.',
      );
    try {
      const [token, ca, namespace] = ['token', 'ca.crt', 'namespace'].map((file) =>
        readFileSync(join(account, file), 'utf8').trim(),
      ) as [string, string, string];
      return new SecretStore(new URL(`/api/v1/namespaces/${encodeURIComponent(namespace)}/secrets`, base), token, ca);
    } catch (thrown) {
      throw usageError(`the pod's service account cannot be read: ${messageOf(thrown)}.`, { cause: thrown });
    }
  }

  /** Returns the data of a Secret, or undefined if the Secret does not exist. */
  async read(name: string): Promise<IdentitySecret['data'] | undefined> {
    const { status, text } = await this.ask('GET', `/${name}`);
    if (status === 404) return undefined;
    if (status !== 200) throw refusal('read', name, status, text);
    try {
      return parseSecret(JSON.parse(text)).data;
    } catch {
      // Omit the cause, because it quotes the response, which may contain private keys.
      throw new CliError(EXIT.unreachable, 'NOT_KUBERNETES', `the response from ${this.url.host} is not a Secret.`);
    }
  }

  /** Creates a Secret. Returns false and changes nothing if a Secret with that name exists. */
  async create(secret: IdentitySecret): Promise<boolean> {
    const { status, text } = await this.ask('POST', '', JSON.stringify(secret));
    if (status === 409) return false;
    if (status !== 201) throw refusal('create', secret.metadata.name, status, text);
    return true;
  }

  private ask(method: string, path: string, body?: string): Promise<Answer> {
    const request = this.url.protocol === 'https:' ? httpsRequest : httpRequest;
    const headers = { authorization: `Bearer ${this.token}`, 'content-type': 'application/json' };
    return new Promise<Answer>((resolve, reject) => {
      const asked = request(`${this.url.href}${path}`, { method, headers, ca: this.ca }, (response) => {
        let text = '';
        response.setEncoding('utf8');
        response.on('data', (chunk: string) => {
          text += chunk;
          if (text.length > ANSWER_BYTES_MAX) response.destroy(new RangeError('the response is too long'));
        });
        response.on('end', () => resolve({ status: response.statusCode ?? 0, text }));
        response.on('error', reject);
      });
      asked.setTimeout(ANSWER_WAIT_MS, () => asked.destroy(new Error(`no response within ${ANSWER_WAIT_MS} ms`)));
      asked.on('error', reject);
      asked.end(body);
    }).catch((thrown: unknown) => {
      const message = `the request to Kubernetes at ${this.url.host} failed: ${messageOf(thrown)}.`;
      throw new CliError(EXIT.unreachable, 'KUBERNETES_UNREACHABLE', message, { cause: thrown });
    });
  }
}

function refusal(what: string, name: string, status: number, text: string): CliError {
  const message = /"message":\s*"((?:[^"\\]|\\.)*)"/.exec(text)?.[1] ?? `HTTP ${status}`;
  return new CliError(
    EXIT.no,
    'KUBERNETES_REFUSED',
    `Kubernetes does not let this pod ${what} the Secret ${name}: ${message}`,
  );
}
