import { asciiBytes, hadFeature } from '@concordat/protocol';
import { recordedClients, recordedRequest } from './applications/recorded-request';
import type { Basis } from './callers';
import { THE_OPERATORS } from './changes/lone-operators';
import type { AdmittedClient } from './clients/types';
import type { History } from './history';
import { encodeJson } from './layout';
import type { Caller } from './namespaces';
import { operationEntry } from './operations/table';
import type { StateOperation } from './requests';
import { isFailure } from './results';

/** The start of an access record's key in the history. The name of the operation follows. */
export const ACCESS_PREFIX = '~access/';

/** A request that has changed who may do what. */
export interface AccessRecord {
  readonly time: number;
  /** The caller's client id; empty for a member's gateway. */
  readonly by: string;
  /** The member whose gateway or key made the request. */
  readonly party: string | null;
  readonly request: Readonly<Record<string, unknown>>;
  /** The id of the client whose record the request returned. */
  readonly client: string | null;
}

const SIGNATURE_FIELDS: ReadonlySet<string> = new Set(['as', 'proof']);
/** New terms have an item of their own in the history, so their request only names them. */
const NAMING_FIELDS: ReadonlySet<string> = new Set(['op', 'name', 'scope']);

/** Adds audited requests to the history, from which the memory logger reads them later (Spec §12.6). */
export class AccessHistory {
  constructor(
    private readonly history: History,
    private readonly basis: () => Basis,
  ) {}

  /** Records a request that has taken a new revision, if its operation is audited in this way. */
  record(caller: Caller, request: StateOperation, outcome: object, time: number): void {
    const { audited } = operationEntry(request.op);
    if (audited !== 'request' && audited !== 'terms') return;
    const { hash, committee } = this.basis();
    // An approved request is recorded as its change, with the names of the operators.
    if (isFailure(outcome) || caller === THE_OPERATORS || !hadFeature(committee.table, 'accessHistory')) return;
    const fields = Object.entries(recordedRequest(hash, { ...request }))
      .filter(([, value]) => value !== undefined)
      .filter(([name]) => (audited === 'terms' ? NAMING_FIELDS.has(name) : !SIGNATURE_FIELDS.has(name)))
      .map(([name, value]) => [name, Array.isArray(value) ? recordedClients(value) : value] as const);
    const record: AccessRecord = {
      time,
      by: caller.id,
      party: caller.party ?? null,
      request: Object.fromEntries(fields),
      client: (outcome as { readonly client?: AdmittedClient }).client?.id ?? null,
    };
    this.history.record('access', asciiBytes(ACCESS_PREFIX + request.op), encodeJson(record));
  }
}
