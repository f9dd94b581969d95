import 'reflect-metadata';
import { OPERATIONS } from '@concordat/api';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { FakeMember } from '../testing/fake-member';
import { httpAppOf } from '../testing/http-app-of';

const PUT = { op: 'put', key: 'a', value: '1' };
const member = new FakeMember();
let app: NestFastifyApplication;
beforeAll(async () => (app = await httpAppOf(member)));
afterAll(() => app.close());

const refusalOf = (field: string): object => ({ error: { code: 'INVALID_FIELD', details: [{ field }] } });

it.each<[string, string, object]>([
  ['If-Match', 'state/txn', { then: [PUT] }],
  ['If-None-Match', 'state/txn', { then: [PUT] }],
  ['If-Match', 'state/delete-prefix', { prefix: 'a' }],
  ['If-Unmodified-Since', 'state/put', { key: 'a', value: '1' }],
  ['If-Modified-Since', 'state/delete', { key: 'a' }],
  ['Idempotency-Key', 'state/put', { key: 'a', value: '1' }],
  ['Idempotency-Key', 'propose', { value: 1 }],
])('rejects %s on %s, and executes nothing', async (header, path, payload) => {
  const response = await app.inject({ method: 'POST', url: `/api/v1/${path}`, headers: { [header]: '"1"' }, payload });
  expect([response.statusCode, response.json()]).toMatchObject([400, refusalOf(header)]);
  expect(member.shared.view.revision).toBe(0);
});

it.each([
  ['If-Match', { 'if-match': '' }],
  ['if_revision', { 'if-match': '"1"', 'if-none-match': '*' }],
])('rejects a put with an empty or contradictory condition (%s)', async (field, headers) => {
  const response = await app.inject({
    method: 'POST',
    url: '/api/v1/state/put',
    headers,
    payload: { key: 'a', value: '' },
  });
  expect(response.json()).toMatchObject(refusalOf(field));
});

it('answers a GET with which a cache validates its copy, and rejects one with a precondition', async () => {
  const url = '/api/v1/state/key?key=a';
  const headers = { 'if-none-match': '"1"', 'if-modified-since': new Date(0).toUTCString() };
  expect((await app.inject({ url, headers })).statusCode).toBe(200);
  expect((await app.inject({ url, headers: { 'if-match': '"1"' } })).json()).toMatchObject(refusalOf('If-Match'));
});

it('rejects the body of a GET', async () => {
  const response = await app.inject({ url: '/api/v1/state/key?key=a', payload: { read: 'proven' } });
  expect(response.json()).toMatchObject(refusalOf('body'));
});

const routes = Object.values(OPERATIONS).flatMap((operation) =>
  'http' in operation && (operation.servedBy as readonly string[]).includes('member') ? [operation.http] : [],
);
it.each(routes)('%s rejects an unknown query parameter', async (route) => {
  const [method, path] = route.replace(/\{\w+\}/g, '1').split(' ') as ['GET' | 'POST', string];
  const response = await app.inject({ method, url: `${path}?surplus=1` });
  expect(response.body).toContain('surplus is not known');
});
