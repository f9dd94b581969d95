import {
  CLIENT_BOUNDS,
  CLIENT_ROLES,
  PASSKEY_ALGORITHMS,
  POOL,
  QUOTA_NAMES,
  SHARE_NAMES,
} from '@concordat/shared-state';
import { z } from 'zod';
import { base64url, counts, named, openEnum, text, whole, yesNo } from '../answer-fields';
import { topic } from '../operation';
import { anyText, fields, id } from '../request-fields';
import { atRevision } from './state-fields';

const limits = <T extends string>(names: readonly T[]) =>
  z.object(Object.fromEntries(names.map((name) => [name, whole.exactOptional()]))) as z.ZodType as z.ZodType<
    Partial<Record<T, number>>
  >;

const client = named(
  'AdmittedClient',
  z.object({
    id: text,
    party: text.describe('The node id of the member that admitted the client.'),
    name: text.describe('A new client of the party can take the name of a revoked one.'),
    key: base64url,
    key_id: text.exactOptional().describe('The hash of `key`, present if the operators replaced the first key.'),
    replaced_at: whole.exactOptional().describe('The revision at which the key was last replaced.'),
    passkey: z
      .object({ origin: text, algorithm: openEnum(PASSKEY_ALGORITHMS) })
      .exactOptional()
      .describe('Present if the key is a WebAuthn credential, which only votes on tickets.'),
    person: text.exactOptional().describe("The name under which the passkey's owner was invited."),
    role: openEnum(CLIENT_ROLES),
    quota: limits(QUOTA_NAMES).describe('The limits that the party has set.'),
    expires_at: whole.nullable().describe('In milliseconds since 1970.'),
    state: openEnum(['admitted', 'revoked', 'freed']),
    freeing: z.literal(true).exactOptional().describe('Present if one operator may continue to free the client.'),
    freeing_shared: z
      .literal(true)
      .exactOptional()
      .describe('Present if that operator may also delete its shared keys.'),
    revision: whole,
  }),
);

/** How long the bytes of a limit, share or quota last for tickets. */
export const ticketForecast = z.object({
  tickets_per_day: whole.describe('The `done` and `failed` tickets per day, over about the last two weeks.'),
  remembered_keys: whole.describe('The number of such tickets that are stored, whole or as a record.'),
  reclaimable_bytes: whole.describe('The used bytes that tickets free by shrinking early.'),
  days_left: whole.nullable().describe('The days until new tickets are refused, or null if the room lasts.'),
});

const quotaReport = named(
  'QuotaReport',
  z.object({
    holder: text.describe(`A client as \`party/name\`, a party, or \`${POOL}\` for the keys that no party admitted.`),
    max: limits(SHARE_NAMES).describe("Only the swarm's own limit applies to a resource that is absent."),
    used: counts(SHARE_NAMES.filter((name) => name !== 'records')),
    forecast: ticketForecast.exactOptional().describe('Present if the holder has `done` or `failed` tickets.'),
  }),
);

const read = { role: 'reader', errors: ['NOT_SUPPORTED'] } as const;
const LOOKED_UP = `must be a list of at most ${CLIENT_BOUNDS.listed} client ids or names`;

/** The admitted clients and their quotas. Changes are signed, so they use `submit_state` (specification, 17). */
export const CLIENTS = topic('Clients', ['member'], {
  list_clients: {
    ...read,
    summary: "Lists the admitted clients that are not freed, by party and name, from this member's local state.",
    http: 'GET /api/v1/clients',
    verb: 'state.clients',
    request: fields({ party: id.optional(), after: anyText.optional().describe('The `next` of the previous page.') }),
    example: {},
    answer: atRevision({ clients: z.array(client), next: text.nullable() }),
  },
  get_clients: {
    ...read,
    summary: "Looks up clients by id or as `party/name`, in this member's local state.",
    restricted: 'open',
    http: 'POST /api/v1/clients/lookup',
    verb: 'state.client-lookup',
    request: fields({ clients: z.array(anyText, LOOKED_UP).max(CLIENT_BOUNDS.listed, LOOKED_UP) }),
    example: { clients: ['node-0/billing'] },
    answer: atRevision({ clients: z.array(client.nullable()).describe('Null for each client that is unknown.') }),
    idempotent: true,
  },
  get_quotas: {
    ...read,
    summary: "Reports the shares of the parties and the pool, or one client's quota, from this member's local state.",
    restricted: 'filtered',
    http: 'GET /api/v1/quotas',
    verb: 'state.quotas',
    request: fields({ client: anyText.optional().describe('A client id.') }),
    example: {},
    answer: atRevision({
      closed: yesNo.describe('True if members refuse keys that no party admitted.'),
      default_shares: openEnum(['off', 'on', 'after_first_client']),
      owners_by_party: yesNo
        .exactOptional()
        .describe("True if the items of callers without a key belong to their member's party."),
      quotas: z.array(quotaReport),
    }),
    errors: ['NOT_PERMITTED', 'NOT_SUPPORTED', 'UNKNOWN_CLIENT'],
  },
});
