import { type OperationName, OPERATIONS } from '@concordat/api';
import { FakeMember } from '../testing/fake-member';
import { httpAppOf } from '../testing/http-app-of';
import { checkCapacity } from './proposed';
import { checkServed } from './served-calls';

const migrating = (): FakeMember =>
  Object.assign(new FakeMember(), { migration: { message: 'it waits for n2', awaitsRollout: true } });

describe('a member that is migrating', () => {
  it('serves only its status, its stored data and the migration', () => {
    const member = migrating();
    const isServed = (name: OperationName): boolean => {
      try {
        checkServed(member, name);
        return true;
      } catch {
        return false;
      }
    };
    expect((Object.keys(OPERATIONS) as OperationName[]).filter(isServed).sort()).toEqual([
      ...['approve_migration', 'get_certified_state', 'get_cluster_status', 'get_evidence', 'get_health'],
      ...['get_history', 'get_proposal', 'get_snapshot', 'list_batch_certificates', 'list_epochs', 'list_evidence'],
      ...['list_log_heads', 'list_snapshot_records'],
    ]);
  });

  it('tells a caller whom it waits for, with an error that clients retry', async () => {
    const app = await httpAppOf(migrating());
    const response = await app.inject({ url: '/api/v1/state/key?key=a&read=any' });
    await app.close();
    expect(response.statusCode).toBe(503);
    expect(response.json()).toMatchObject({ error: { code: 'NO_QUORUM', message: 'it waits for n2' } });
  });

  it("orders nothing for the pages' routes either", () => {
    expect(() => checkCapacity(migrating(), false)).toThrow('it waits for n2');
  });
});
