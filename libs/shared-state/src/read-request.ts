import { canonicalJson, utf8Length, utf8Text } from '@concordat/protocol';
import { BOUNDS, LIMIT_NAMES } from './limits';
import { RELATIONS, type OperationName, type StateRequest } from './requests';
import { fail, type Failure } from './results';

/** What is wrong with a value, as the end of a sentence that begins with its path; undefined when nothing is. */
type Check = (value: unknown) => string | undefined;
type Checks = Readonly<Record<string, Check>>;

const must = (holds: boolean, what: string): string | undefined => (holds ? undefined : `: must be ${what}`);
const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const integer =
  (min: number, max = Number.MAX_SAFE_INTEGER): Check =>
  (value) =>
    must(
      Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max,
      `an integer from ${min} to ${max}`,
    );
const flag: Check = (value) => must(typeof value === 'boolean', 'true or false');
const text =
  (bytesMax: number): Check =>
  (value) =>
    must(typeof value === 'string' && utf8Length(value) <= bytesMax, `text of at most ${bytesMax} bytes`);
const matching =
  (pattern: RegExp, what: string): Check =>
  (value) =>
    must(typeof value === 'string' && pattern.test(value), what);
const prefix: Check = (value) =>
  text(BOUNDS.keyBytes)(value) ?? must(!/\p{Cc}/u.test(value as string), 'text without control characters');
const key: Check = (value) => prefix(value) ?? must(value !== '', 'text of one character at least');
const base64Url = matching(/^[\w-]{1,1024}$/, 'base64url text');
const [count, lease, value] = [integer(0), integer(1), text(BOUNDS.valueBytes)];

const list =
  (max: number, item: Check): Check =>
  (given) => {
    if (!Array.isArray(given) || given.length > max) return must(false, `a list of at most ${max} items`);
    for (const [index, each] of given.entries()) {
      const wrong = item(each);
      if (wrong !== undefined) return `[${index}]${wrong}`;
    }
    return undefined;
  };

function object(required: Checks, optional: Checks = {}): Check {
  const [needed, checks] = [Object.keys(required), new Map(Object.entries({ ...required, ...optional }))];
  return (given) => {
    if (!isObject(given)) return must(false, 'an object');
    for (const [field, each] of Object.entries(given)) {
      const check = checks.get(field);
      const wrong = check === undefined ? ': is not known' : check(each);
      if (wrong !== undefined) return `.${/^\w{1,40}$/.test(field) ? field : 'a field'}${wrong}`;
    }
    const missing = needed.find((field) => !Object.hasOwn(given, field));
    return missing === undefined ? undefined : `.${missing}: is required`;
  };
}

/** Required and optional fields of an operation. */
type Shape = readonly [Checks, Checks?];

/** An object whose `op` says which fields it has. */
function operation(shapes: Readonly<Record<string, Shape>>, common: Checks = {}): Check {
  const checks = new Map<unknown, Check>();
  for (const [op, [required, optional]] of Object.entries(shapes))
    checks.set(op, object({ op: () => undefined, ...required }, { ...optional, ...common }));
  return (given) => {
    if (!isObject(given)) return must(false, 'an object');
    const check = checks.get(given['op']);
    return check === undefined ? `.op: must be one of ${Object.keys(shapes).join(', ')}` : check(given);
  };
}

const COMPARED = { value, revision: count, created: count, version: count, lease: count };
const ofKey = object(
  { key },
  {
    is: (given) =>
      must(
        RELATIONS.some((is) => is === given),
        `one of ${RELATIONS.join(' ')}`,
      ),
    ...COMPARED,
  },
);
const ofLock = object({ lock: key, fence: integer(1) });
const comparison: Check = (given) => {
  if (isObject(given) && 'lock' in given) return ofLock(given);
  const fields = Object.keys(COMPARED);
  return (
    ofKey(given) ??
    must(fields.filter((field) => field in (given as object)).length === 1, `about one of ${fields.join(', ')}`)
  );
};

const steps = list(BOUNDS.txnSteps, operation({ get: [{ key }], put: [{ key, value }, { lease }], delete: [{ key }] }));
/** Each write is judged against the state before the transaction, so that none is made unless all can be. */
const branch: Check = (given) => {
  const wrong = steps(given);
  if (wrong !== undefined) return wrong;
  const written = (given as { op: string; key: string }[]).filter(({ op }) => op !== 'get').map((step) => step.key);
  return must(new Set(written).size === written.length, 'a list that writes each key once');
};

const writers = list(BOUNDS.writers, matching(/^[\w-]{43}$/, 'a client id'));
const pair = list(2, count);
const limits = Object.fromEntries(LIMIT_NAMES.map((name) => [name, count]));

const SHAPES: Readonly<Record<OperationName, Shape>> = {
  get: [{ key }],
  list: [{ prefix }, { after: key, limit: integer(1, BOUNDS.keysAtOnce), keys_only: flag }],
  put: [
    { key, value },
    { lease, if_revision: count },
  ],
  delete: [{ key }, { if_revision: count }],
  delete_prefix: [{ prefix }],
  txn: [{}, { if: list(BOUNDS.txnSteps, comparison), then: branch, else: branch }],
  grant: [{ ttl_ms: integer(BOUNDS.ttlMsMin, BOUNDS.ttlMsMax) }],
  renew: [{ leases: list(BOUNDS.leasesAtOnce, lease) }],
  revoke: [{ lease }],
  acquire: [
    { name: key, lease },
    { permits: integer(1, BOUNDS.permits), value: text(BOUNDS.lockValueBytes), queue: flag },
  ],
  release: [{ name: key, lease }],
  get_lock: [{ name: key }],
  set_limits: [{}, { ...limits, value_bytes: integer(0, BOUNDS.valueBytes) }],
  set_namespace: [
    {
      prefix: (given) => prefix(given) ?? must(!(given as string).startsWith('~'), 'outside of ~'),
      writers: (given) => (given === null ? undefined : writers(given)),
    },
  ],
  expire: [
    { leases: list(BOUNDS.leasesAtOnce, (given) => pair(given) ?? must((given as unknown[]).length === 2, 'a pair')) },
  ],
  tick: [{}],
};

const request = operation(SHAPES, { as: object({ key: base64Url, signature: base64Url }) });

/** Why a JSON value is no request: it names the first wrong field. Undefined for a request. */
export function faultOfRequest(json: unknown): Failure | undefined {
  const wrong = request(json);
  if (wrong === undefined) return undefined;
  return fail('INVALID_FIELD', wrong.startsWith('.') ? wrong.slice(1) : `request${wrong}`);
}

/** Reads the value of a request. It has one way of writing, so that no two readers find two meanings in it. */
export function readStateRequest(bytes: Uint8Array): StateRequest | Failure {
  try {
    const written = utf8Text(bytes);
    const json: unknown = JSON.parse(written);
    // The shape first: only then is it known to be flat.
    const fault = faultOfRequest(json);
    if (fault !== undefined || canonicalJson(json) === written) return fault ?? (json as StateRequest);
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof RangeError)) throw error;
  }
  return fail('INVALID_FIELD', 'request: must be canonical JSON (RFC 8785) in UTF-8');
}
