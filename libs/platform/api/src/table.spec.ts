import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { added, openEnum } from './answer-fields';
import { httpParts } from './http-parts';
import { SERVICES } from './operation';
import { callTables } from './reference/markdown';
import { openApiDocument } from './reference/openapi';
import { fields, integer } from './request-fields';
import { pathFields, routeOf } from './routes';
import { ALL_OPERATIONS, type NamedOperation, OPERATIONS, operationsOf, endpointsOf } from './table';

const twice = (all: readonly unknown[]) => all.filter((one, index) => all.indexOf(one) !== index);

describe('the table of API operations', () => {
  it('contains every declared operation exactly once', () => {
    const exported = readdirSync(join(__dirname, 'operations')).flatMap((file) =>
      Object.entries(jest.requireActual<Record<string, object>>(`./operations/${file}`)),
    );
    // Skip the exported arrays, which are lists of error codes and not groups of operations.
    const topics = exported.filter(([name, value]) => /^[A-Z_]+$/.test(name) && !Array.isArray(value));
    const names = topics.flatMap(([, topic]) => Object.keys(topic));
    expect(names.sort()).toEqual(Object.keys(OPERATIONS).sort());
  });

  it('has no request with a field `pattern`, which would be mistaken for the envelope of NestJS', () => {
    const requests = ALL_OPERATIONS.flatMap(({ request, document }) => [request, document]);
    const names = requests.flatMap((schema) => Object.keys(schema instanceof z.ZodObject ? schema.shape : {}));
    expect(names).toContain('key');
    expect(names).not.toContain('pattern');
  });

  it.each(ALL_OPERATIONS)(
    'gives the operation $name a valid name, an endpoint, and a schema that accepts its example request',
    (operation) => {
      const { name, http, verb, request, document, example } = operation;
      expect(name).toMatch(/^[a-z][a-z_]{2,63}$/);
      expect(http ?? verb).toMatch(/\w/);
      expect(example && (document ?? request)?.safeParse(example).error).toBeUndefined();
    },
  );

  it('has no request field named like an option of the Python client', () => {
    const all = ALL_OPERATIONS.flatMap(({ request, document }) => [request, document]);
    const names = all.flatMap((schema) => (schema instanceof z.ZodObject ? Object.keys(schema.shape) : []));
    expect(names).toContain('timeout_ms');
    expect(names.filter((name) => ['timeout', 'headers'].includes(name))).toEqual([]);
  });

  it.each(SERVICES)('has no duplicate route or schema title for the %s service', (service) => {
    const served = [...operationsOf(service), ...operationsOf('page'), ...operationsOf('approver-page')];
    expect(twice(served.flatMap(({ http }) => http?.replaceAll(/\{\w+\}/g, '*') ?? []))).toEqual([]);
    const forms = new Set(served.flatMap(({ request, document, answer }) => [request, document, answer]));
    expect(twice([...forms].flatMap((form) => (form instanceof z.ZodType ? (form.meta()?.title ?? []) : [])))).toEqual(
      [],
    );
  });

  it('assigns each NATS endpoint to one service, and to operations that a field of the request distinguishes', () => {
    const verbs = SERVICES.flatMap(endpointsOf);
    expect(twice(verbs)).toEqual([]);
    // No endpoint name may start with another endpoint's name and a dot. Its subject could be confused with
    // `api.<endpoint>.<node>`, which addresses one member.
    expect(verbs.filter((verb) => verbs.some((other) => other.startsWith(`${verb}.`)))).toEqual([]);
    // A client accepts either an endpoint name or an operation name, so an operation must not have the name of a
    // different operation's endpoint.
    expect(ALL_OPERATIONS.filter(({ name, verb }) => verbs.includes(name) && verb !== name)).toEqual([]);
    for (const shared of twice(ALL_OPERATIONS.flatMap(({ verb }) => verb ?? []))) {
      const sharing = ALL_OPERATIONS.filter(({ verb }) => verb === shared);
      const selectors = sharing.map((each) => (each.selectedBy === undefined ? pathFields(each) : [each.selectedBy]));
      const plain = selectors.flatMap((fields, index) => (fields.length === 0 ? index : []));
      expect([shared, plain, twice(selectors.flat())]).toEqual([shared, [0], []]);
      // A client selects among the routes, which are generated from the table.
      const selected = selectors.map(([field = 'none']) => routeOf(String(shared), { [field]: 1 }).http);
      expect(selected).toEqual(sharing.map(({ http }) => http));
    }
  });

  it('exempts only a fixed list of signed or read-only POST operations from needing an access token with write permission', () => {
    const posts = (role: string) =>
      ALL_OPERATIONS.filter((each) => each.role === role && each.http?.startsWith('POST')).map(({ name }) => name);
    expect(posts('anybody')).toEqual([
      'relay_vote',
      'command_member',
      'witness_log_head',
      'check_invitation',
      'enrol_passkey',
      'begin_sign_in',
      'sign_in',
    ]);
    expect(posts('reader').filter((name) => !name.includes('validat'))).toEqual([
      'submit_state_reads',
      'attest_state',
      'attest_results',
      'read_state',
      'attest_reads',
      'attest_renewals',
      'equal_tickets',
      'query_app',
      'check_change',
      'get_clients',
      'override_protection',
      'read_as_approver',
    ]);
  });

  it('accepts malformed entries in log exports and proofs, so that the verifier can report them', () => {
    const changed = { index: 0, event: {} };
    const page = { format: '', swarm_id: '', log: '', from: 0, next: null, archived: 0, entries: [changed] };
    expect(
      OPERATIONS.export_log.answer.safeParse({ ...page, head: 1, appointment: 2, receipts: [3] }).error,
    ).toBeUndefined();
    expect(OPERATIONS.prove_log_entry.answer.safeParse({ entry: changed }).error).toBeUndefined();
    expect(OPERATIONS.list_log_entries.answer.safeParse(page).success).toBe(false);
  });
});

describe('an API operation definition', () => {
  const answer = z.object({ colour: openEnum(['red']), size: added('0.3.0', z.int(), 'In cm.') });
  const paint: NamedOperation = {
    ...{
      name: 'paint_box',
      topic: 'Boxes',
      servedBy: ['member'],
      summary: 'Paints.',
      since: '0.2.0',
      role: 'operator',
    },
    ...{
      http: 'POST /api/v1/boxes/{box}',
      query: ['coats'],
      verb: 'box.paint',
      answer,
      errors: ['LEAVING', 'NO_QUORUM'],
    },
    request: fields({ box: integer(1, 9), coats: integer(1, 3).default(1), colour: z.string() }),
    example: { box: 7, colour: 'red' },
  };

  it('generates both the OpenAPI entry and the row in the docs', () => {
    const { paths, components } = openApiDocument('member', [paint]);
    expect(paths['/api/v1/boxes/{box}']?.['post']).toMatchObject({
      operationId: 'paint_box',
      description: 'Requires the role operator if tokens are configured. NATS endpoint: box.paint. Since 0.2.0.',
      parameters: [
        { name: 'box', in: 'path', required: true, example: 7 },
        { name: 'coats', in: 'query', required: false, schema: { type: 'integer', maximum: 3, default: 1 } },
      ],
      requestBody: { content: { 'application/json': { example: { colour: 'red' } } } },
      responses: { 400: { description: 'INVALID_FIELD' }, 503: { description: 'LEAVING, NO_QUORUM' } },
    });
    expect(components.schemas).toMatchObject({
      PaintBoxRequest: { required: ['colour'] },
      PaintBoxAnswer: { properties: { colour: { enum: ['red'] } }, additionalProperties: false },
    });
    expect(callTables([paint])).toContain(
      '| `paint_box` | `POST /api/v1/boxes/{box}` | `box.paint` | operator | closed | Paints. Since 0.2.0. |',
    );
  });

  it('accepts responses of older and newer releases, and rejects invalid responses', () => {
    const answers = [{ colour: 'red' }, { colour: 'blue', size: 1, weight: 2 }, { colour: 1 }, {}];
    expect(answers.map((each) => answer.safeParse(each).success)).toEqual([true, true, false, false]);
  });

  it('is rejected if its HTTP mapping would lose a field or a validation rule', () => {
    expect(() => httpParts({ ...paint, query: ['layers'] })).toThrow('layers');
    expect(() => httpParts({ ...paint, request: paint.request!.refine(() => false) })).toThrow('refinements');
  });
});
