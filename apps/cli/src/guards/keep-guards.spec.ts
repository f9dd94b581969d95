import { appoint, type GuardAuthority, type SignedAppointment } from '@concordat/guards';
import { type OperatorsChange, type TableGuard, toBase64Url, ZERO_DIGEST } from '@concordat/protocol';
import { guardsToRecord } from './keep-guards';

const guard: TableGuard = { nodeId: 'g', role: 'orchestrator', publicKey: Uint8Array.of(1), until: 10 };
const operator = { publicKey: Uint8Array.of(9), sign: () => Uint8Array.of(0) };
const signed = (until: number): SignedAppointment => appoint(ZERO_DIGEST, { ...guard, until }, operator);
const tableOf = (...guards: TableGuard[]): GuardAuthority => ({ operators: [], guards });
const RAISE: OperatorsChange = { kind: 'operators', threshold: 2 };

it.each<[string, OperatorsChange, GuardAuthority[], number[]]>([
  ["records a guard's longest-lasting authorization when the approval threshold rises", RAISE, [tableOf()], [10]],
  [
    'records a guard whose authorizing operator is removed',
    { kind: 'operators', remove: [toBase64Url(operator.publicKey)] },
    [tableOf()],
    [10],
  ],
  ['skips a guard whose authorizing operator stays', { kind: 'operators', remove: ['AA'] }, [tableOf()], []],
  ['skips a guard that is already in the member table', RAISE, [tableOf(guard)], []],
  ['extends the expiry of a guard with a renewed authorization', RAISE, [tableOf({ ...guard, until: 7 })], [10]],
  ['skips a dismissed guard', RAISE, [tableOf(guard), tableOf()], []],
  ['skips a guard whose key was replaced', RAISE, [tableOf({ ...guard, publicKey: Uint8Array.of(2) })], []],
])(
  'before operators change, copying the authorizations of guards (monitoring services) into the cluster configuration %s',
  (_, change, tables, ends) => {
    expect(guardsToRecord(change, [signed(5), signed(10)], tables).map(({ until }) => until)).toEqual(ends);
  },
);
