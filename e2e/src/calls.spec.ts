import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ALL_OPERATIONS, isInternal, type CallName, type NamedOperation } from '@concordat/api';
import { connect, type ConnectOptions, RefusedRequest } from '@concordat/client';
import { writeJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Ajv2020 } from 'ajv/dist/2020';
import { z } from 'zod';
import { ensuredPython } from './testing/ensured';
import { LocalUp } from './testing/local-up';
import { ROOT } from './testing/swarm';

const PYTHON = `
import json, sys, concordat_client
try:
    answer = concordat_client.Swarm(sys.argv[1], unverified=True).call(sys.argv[2], **json.loads(sys.argv[3]))
    print(json.dumps({"answer": answer}))
except concordat_client.SwarmError as refused:
    print(json.dumps({"code": refused.code}))
`;

interface Outcome {
  readonly answer?: unknown;
  readonly code?: string;
}

/**
 * The operations whose example request fails on this swarm, each with the expected error code. These examples refer to
 * things that this swarm lacks, such as a swarm key.
 */
const REFUSED: Readonly<Record<string, string>> = {
  get_certified_state: 'NO_CHECKPOINT',
  list_snapshot_records: 'SNAPSHOT_GONE',
  get_swarm_key: 'NO_SWARM_KEY',
  get_public_shares: 'NO_SWARM_KEY',
  get_checkpoint: 'NO_SWARM_KEY',
  get_compact_certificate: 'NO_SWARM_KEY',
  get_partial_signature: 'SWARM_KEY_NOT_MADE',
  get_ballot: 'UNKNOWN_BALLOT',
  get_ballot_record: 'UNKNOWN_BALLOT',
  get_evidence: 'UNKNOWN_EVIDENCE',
  keep_alive: 'INVALID_FIELD',
  attest_results: 'BEHIND',
  attest_renewals: 'INVALID_FIELD',
  revoke_lease: 'LEASE_ENDED',
  acquire_lock: 'LEASE_ENDED',
  release_lock: 'LEASE_ENDED',
  ask_ticket: 'NO_POLICY',
  upload_arguments: 'NO_POLICY',
  get_arguments: 'UNKNOWN_TICKET',
  revoke_ticket: 'UNKNOWN_TICKET',
  get_ticket: 'UNKNOWN_TICKET',
  get_receipt: 'UNKNOWN_TICKET',
  get_policy: 'NO_POLICY',
  call_app: 'UNKNOWN_APP',
  query_app: 'UNKNOWN_APP',
  get_app: 'UNKNOWN_APP',
};

const callable = ALL_OPERATIONS.filter(
  ({ answer, servedBy }) => typeof answer !== 'string' && !isInternal({ servedBy }),
);

describe('API operations through the TypeScript and Python clients', () => {
  let up: LocalUp;
  let python: string;

  async function inTypeScript(options: ConnectOptions, name: string, request: object): Promise<Outcome> {
    const client = await connect({ ...options, unverified: true });
    try {
      return { answer: JSON.parse(writeJson(await client.call(name as CallName, request))) };
    } catch (thrown) {
      if (thrown instanceof RefusedRequest) return { code: thrown.code };
      throw thrown;
    } finally {
      await client.close();
    }
  }

  async function inPython(server: string, name: string, request: object): Promise<Outcome> {
    const args = ['-B', '-c', PYTHON, server, name, JSON.stringify(request)];
    const { stdout } = await promisify(execFile)(python, args, { cwd: join(ROOT, 'clients/python') });
    // Remove the two fields that the Python client adds next to each value.
    return JSON.parse(stdout, (key, value: unknown) =>
      /^value_(text|is_exact)$/.test(key) ? undefined : value,
    ) as Outcome;
  }

  async function outcomesOf({ name, servedBy, http, verb }: NamedOperation, request: object): Promise<Outcome[]> {
    const outcomes: Outcome[] = [];
    if (verb !== undefined)
      outcomes.push(await inTypeScript({ servers: [String(up.ready['nats_url'])], swarm: 'local' }, name, request));
    for (const service of http === undefined ? [] : servedBy) {
      const server = up.urlOf(service === 'member' ? 'node-0' : service);
      outcomes.push(await inTypeScript({ servers: [server] }, name, request), await inPython(server, name, request));
    }
    return outcomes;
  }

  beforeAll(async () => {
    python = ensuredPython().command;
    up = await LocalUp.start();
    const ready = ['orchestrator', 'security-monitor', 'validator'].map((guard) => `${up.urlOf(guard)}/readyz`);
    for (const url of [...ready, `${up.urlOf('memory-logger')}/api/v1/log/prove?index=0`])
      await until(url, async () => ((await fetch(url).catch(() => undefined))?.ok ? true : undefined));
  });
  afterAll(() => up.stop());

  const hasExample = ({ example, request, document }: NamedOperation) =>
    example !== undefined || (request ?? document) === undefined;

  it.each(callable.filter(hasExample))(
    'the operation $name returns a documented response or error for its example request',
    async (operation) => {
      const fits = new Ajv2020({ strict: false }).compile(z.toJSONSchema(operation.answer as z.ZodType));
      for (const { answer, code } of await outcomesOf(operation, operation.example ?? {})) {
        if (code === undefined) expect([fits(answer), fits.errors]).toEqual([true, null]);
        else expect([code, operation.errors]).toEqual([REFUSED[operation.name], expect.arrayContaining([code])]);
      }
    },
  );

  it.each(callable.filter((each) => !hasExample(each)))(
    'every client gets the same error for an invalid, unsigned request (operation: $name)',
    async (operation) => {
      const request = operation.raw === 'envelope' ? { envelope: 'AAAA' } : { ballot: 'node-0:0:1', kind: 'message' };
      const [first, ...others] = await outcomesOf(operation, request);
      expect(['INVALID_FIELD', ...(operation.errors ?? [])]).toContain(first?.code);
      expect(others).toEqual(others.map(() => first));
    },
  );
});
