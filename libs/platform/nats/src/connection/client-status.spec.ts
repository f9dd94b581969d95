import { Events, type NatsConnection } from 'nats';
import { faultOf } from './client-status';

const connection = (protocol?: unknown): NatsConnection => ({ protocol }) as unknown as NatsConnection;

describe('classification of NATS client errors (faultOf)', () => {
  it.each([
    { data: 'AUTHORIZATION_VIOLATION', code: 'authentication_failed' },
    { data: 'AUTHENTICATION_EXPIRED', code: 'authentication_failed' },
    { data: 'AUTHENTICATION_TIMEOUT', code: 'authentication_failed' },
    { data: 'ACCOUNT_EXPIRED', code: 'authentication_failed' },
    { data: 'PERMISSIONS_VIOLATION', code: 'permission_denied' },
    { data: 'NATS_PROTOCOL_ERR', code: 'protocol_error' },
  ])('maps the NATS error $data to $code', ({ data, code }) => {
    expect(faultOf({ type: Events.Error, data }, connection())).toEqual({ kind: 'fault', code, reason: data });
  });

  it("uses the broker's error message as the reason, if available", () => {
    const withWords = connection({ lastError: new Error("'Slow Consumer'") });
    expect(faultOf({ type: Events.Error, data: 'NATS_PROTOCOL_ERR' }, withWords)).toMatchObject({
      reason: "'Slow Consumer'",
    });
    const withNone = connection({ lastError: 'text' });
    expect(faultOf({ type: Events.Error, data: 'NATS_PROTOCOL_ERR' }, withNone)).toMatchObject({
      reason: 'NATS_PROTOCOL_ERR',
    });
  });
});
