// The adapters import values of the client only from '../index', which stays outside their bundles. A program therefore
// has one copy of the client's classes and connections.
import type { ADAPTER_INTERNALS } from '../approvals/adapter-internals';
import { requireApproval } from '../index';

export const internals = Reflect.get(requireApproval, Symbol.for('concordat.internals')) as typeof ADAPTER_INTERNALS;

export const fieldsOf = (value: unknown): Record<string, unknown> => Object(value) as Record<string, unknown>;

export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;
