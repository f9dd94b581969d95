import { z } from 'zod';
import { text, whole } from '../answer-fields';
import { topic } from '../operation';
import { anyText, fields, hexDigest, integer } from '../request-fields';
import { atRevision, ORDERED, revision } from './state-fields';
import { EPOCHS } from './swarm';
import { ticket } from './ticket-fields';
import { TICKETS } from './tickets';
import { UNORDERED_READS } from './unordered-reads';

const encoded = anyText.regex(/^[\w-]+$/, 'must be a base64url string');
/** The limit of a vote (Spec §18.2). The CBOR in this field is slow to decode, and is decoded before it is verified. */
const authenticatorData = encoded.max(2_048, 'must have at most 2048 characters');
const invitation = anyText.describe('The text after `#invite=` in the link.');

/** A WebAuthn credential as JSON. Browsers and password managers add fields, which are ignored. */
const credential = <T extends z.ZodRawShape>(response: T) =>
  z.object(
    { id: encoded, response: z.object({ clientDataJSON: encoded, ...response }, 'must be a JSON object') },
    'must be a JSON object',
  );

const webAuthnOptions: z.ZodType<{ challenge: string }> = z.looseObject({ challenge: text });

const signedIn = z.object({
  id: text.describe("The passkey's client id."),
  name: text.describe('As `party/name`.'),
  session: text.describe('The bearer token for the other operations of this page.'),
  expires_in_ms: whole,
});

const open = { role: 'anybody' } as const;
const inSession = { role: 'reader', restricted: 'filtered', session: true } as const;
const INVITATION_ERRORS = [
  'INVALID_INVITATION',
  'INVITATION_EXPIRED',
  'INVITATION_USED',
  'INVITATION_WITHDRAWN',
  'ACCESS_PENDING',
] as const;
const SESSION_ERRORS = ['SESSION_ENDED', 'ACCESS_ENDED', 'ACCESS_CHANGED', 'ACCESS_PENDING'] as const;

/** All paths start with `/api/v1/approver/`, so that a public proxy can expose them and no others. */
export const APPROVER = topic("The approvers' page", ['approver-page'], {
  check_invitation: {
    ...open,
    summary: 'Checks an invitation without using it, and returns the options for creating a passkey.',
    http: 'POST /api/v1/approver/invitation',
    request: fields({ invitation, origin: anyText.describe("The page's `location.origin`.") }),
    answer: z.object({
      name: text.describe('As `party/name`.'),
      swarm: text.describe("The swarm's name."),
      options: webAuthnOptions.describe('`PublicKeyCredentialCreationOptionsJSON` of WebAuthn.'),
    }),
    errors: INVITATION_ERRORS,
    idempotent: true,
  },
  enrol_passkey: {
    ...open,
    summary: 'Uses an invitation to admit a new passkey, and signs its owner in. The same request may be repeated.',
    http: 'POST /api/v1/approver/enrol',
    request: fields({ invitation, origin: anyText, credential: credential({ attestationObject: encoded }) }),
    answer: signedIn,
    errors: [...INVITATION_ERRORS, 'INVALID_PASSKEY', 'ACCESS_ENDED', 'STATE_FULL', ...ORDERED],
    idempotent: true,
    waits: true,
  },
  begin_sign_in: {
    ...open,
    summary: 'Returns the options for signing in. Their challenge never has the 32 bytes of the challenge of a vote.',
    http: 'POST /api/v1/approver/challenge',
    request: fields({}),
    answer: z.object({ options: webAuthnOptions.describe('`PublicKeyCredentialRequestOptionsJSON` of WebAuthn.') }),
    errors: ['ACCESS_PENDING'],
    idempotent: true,
  },
  sign_in: {
    ...open,
    summary: 'Verifies the assertion of a discoverable passkey, and starts a session.',
    http: 'POST /api/v1/approver/sign-in',
    request: fields({
      credential: credential({ authenticatorData, signature: encoded, userHandle: anyText.nullish() }),
    }),
    answer: signedIn,
    errors: ['INVALID_PASSKEY', 'CHALLENGE_EXPIRED', 'ACCESS_ENDED', 'ACCESS_PENDING'],
  },
  get_approver_trust: {
    ...inSession,
    summary: 'Returns the genesis, and the epoch chain after a given epoch, like `list_epochs`.',
    http: 'GET /api/v1/approver/trust',
    request: EPOCHS.list_epochs.request,
    answer: z.object({ genesis: z.unknown(), epochs: EPOCHS.list_epochs.answer }),
    errors: SESSION_ERRORS,
  },
  read_as_approver: {
    ...inSession,
    summary: "Works like `read_state`. `reader` must be the passkey's client id.",
    http: 'POST /api/v1/approver/read/{nonce}',
    request: UNORDERED_READS.read_state.request,
    answer: UNORDERED_READS.read_state.answer,
    errors: [...UNORDERED_READS.read_state.errors, ...SESSION_ERRORS],
    idempotent: true,
  },
  list_approver_budgets: {
    ...inSession,
    summary: "Lists the budgets of the approver's policies, from this member's local state.",
    http: 'GET /api/v1/approver/budgets',
    answer: TICKETS.list_budgets.answer,
    errors: SESSION_ERRORS,
  },
  submit_passkey_vote: {
    ...inSession,
    role: 'proposer',
    summary: "Verifies and orders a vote of the session's passkey. After a lost response, read the ticket.",
    http: 'POST /api/v1/approver/vote',
    request: fields({
      voter: anyText,
      revision,
      ticket: integer(1),
      digest: hexDigest,
      cost_max: integer(0),
      approve: z.boolean('must be true or false'),
      reason: anyText.exactOptional(),
      assertion: fields({ authenticator_data: encoded, client_data: encoded, signature: encoded }),
    }),
    answer: atRevision({ ticket }),
    errors: [
      'INVALID_PASSKEY',
      'UNKNOWN_TICKET',
      'NOT_PERMITTED',
      'NOT_ADMITTED',
      'ARGUMENTS_DIFFER',
      'WRONG_STATE',
      'HAS_VOTED',
      'STALE_APPROVAL',
      'HALTED',
      ...ORDERED,
      ...SESSION_ERRORS,
    ],
    waits: true,
  },
});
