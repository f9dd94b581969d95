/**
 * Every error code, with its HTTP status and its meaning. Over NATS, the status is sent in the header
 * `Nats-Service-Error-Code`.
 */
export const ERRORS = {
  BAD_REQUEST: [400, 'The URL path or the length of the body is malformed.'],
  FUTURE_CURSOR: [
    400,
    'The cursor is beyond the end of the replicated log or the audit log. See `details.executed` or `details.size`.',
  ],
  FUTURE_REVISION: [
    400,
    'The swarm has not reached the requested revision. `details.revision` is the current revision.',
  ],
  INAUTHENTIC_REQUEST: [400, "The envelope's signature is invalid."],
  INVALID_FIELD: [400, 'A field is missing, unknown or invalid. `details` names the field.'],
  MALFORMED_ENVELOPE: [400, 'The bytes cannot be decoded as an envelope.'],
  MALFORMED_HTTP: [400, 'The bytes cannot be parsed as an HTTP request.'],
  MALFORMED_JSON: [400, 'The request is not valid UTF-8 JSON, or is nested too deeply.'],
  MALFORMED_MESSAGE: [400, 'The fields do not form a valid consensus message.'],
  NOT_SUPPORTED: [400, 'This swarm, or this category of request, does not support the requested feature.'],
  UNKNOWN_TYPE: [400, 'A WebSocket frame has a `type` that the member does not accept.'],
  UNAUTHENTICATED: [401, 'The bearer token is missing or unknown. The `WWW-Authenticate` header shows which.'],
  VIEW_CHANGE_UNSIGNED: [401, 'A `view_change` WebSocket frame lacks the signed `message`.'],
  VOTE_UNSIGNED: [401, 'The relayed consensus vote has no `signature`.'],
  BAD_SIGNATURE: [403, 'The signature or the signature share of the relayed consensus vote is invalid.'],
  FORBIDDEN: [403, "The caller's role does not permit this operation."],
  FOREIGN_HOST: [403, 'The `Host` header is not a configured name of this process. See the setting `HTTP_NAMES`.'],
  FOREIGN_ORIGIN: [
    403,
    'The request was sent by a web page whose origin is not allowed. See the setting `CORS_ORIGINS`.',
  ],
  FOREIGN_PAGE: [403, 'The controls of a local swarm accept requests only from the live page on the same machine.'],
  NOT_LOCAL: [403, 'The controls of the live page work only in a swarm that `concordat up` runs.'],
  NOT_PERMITTED: [
    403,
    'The caller does not own the key, lock or lease, or the policy does not list the caller, or the operation requires an operator key.',
  ],
  THRESHOLD_REQUIRED: [
    403,
    'One operator may not do this alone. Enough operators must approve the request as a change.',
  ],
  UNAUTHORISED: [403, 'Required signatures are missing, or the signers are not authorized to make this request.'],
  UNKNOWN_VOTER: [403, 'The sender of the relayed consensus vote is not in the current member table.'],
  LEASE_ENDED: [404, 'The lease has ended or never existed.'],
  NO_BALLOTS: [404, 'Ballots are not available in a swarm whose members sign with RSA.'],
  NO_CHECKPOINT: [404, 'The member has no stable checkpoint yet.'],
  NO_POLICY: [404, 'No policy covers this kind of ticket, or no policy has this name and version.'],
  NO_SWARM_KEY: [404, 'The genesis does not enable a swarm key.'],
  NOT_FOUND: [404, 'The route does not exist.'],
  PRUNED: [404, 'The member has pruned decisions of that age. Try another member.'],
  UNKNOWN_BALLOT: [404, 'The ballot was never opened, or was removed to make room for newer ballots.'],
  UNKNOWN_ENTRY: [404, 'The audit log has not reached that entry or size, or has pruned it.'],
  UNKNOWN_EVIDENCE: [404, 'This service has no evidence with that id.'],
  UNKNOWN_PROPOSAL: [
    404,
    'The member does not know this proposal. It may lag behind the member that accepted the proposal.',
  ],
  UNKNOWN_SEQUENCE: [404, 'The member has no batch, or no stable checkpoint, at that sequence.'],
  UNKNOWN_TICKET: [404, "The ticket does not exist, or it ended and was deleted after its policy's retention time."],
  METHOD_NOT_ALLOWED: [405, 'The route does not accept this HTTP method.'],
  REQUEST_TIMEOUT: [408, 'The complete request was not received within 30 s.'],
  ALREADY_APPLIED: [409, 'The change was applied after this approval was prepared, so the approval is not needed.'],
  ARGUMENTS_DIFFER: [409, 'The ticket was issued for a different kind, resource, arguments or cost.'],
  BALLOT_NOT_TALLIED: [409, 'The ballot has no result yet.'],
  BALLOT_REFUSED: [409, 'The request violates the rules of the ballot.'],
  CHANGE_REFUSED: [409, 'The change violates the membership rules, or resumes a halt that does not exist.'],
  CONFLICT: [
    409,
    'The key does not have the expected revision (see `details.entry`), or the lock exists with a different number of permits.',
  ],
  HALTED: [409, 'An operator or a policy has halted tickets of this kind, tickets of this agent, or all tickets.'],
  HAS_VOTED: [409, 'This voter has already voted.'],
  HEAD_REFUSED: [409, 'The members would currently reject the submitted head (size and Merkle root) of the audit log.'],
  KEY_REUSED: [
    409,
    'The ticket key is already used by a ticket with different arguments or cost. See `details.ticket`.',
  ],
  NONCE_USED: [
    409,
    'The nonce was already used or is too old. For a membership change: the nonce is not greater than the last nonce of the same signers.',
  ],
  NOT_DECIDED: [409, 'The proposal is not decided, so it has no certificate.'],
  ORDER_REFUSED: [409, '`concordat up` rejected the action that was requested on the live page.'],
  OVER_BUDGET: [
    409,
    "The remaining budget is less than the ticket's maximum cost, or a new limit is below the amount already spent and reserved.",
  ],
  OVERRIDE_FAILED: [409, "The members did not carry out the operator's override."],
  REQUEST_REFUSED: [409, 'The member declined the command in the signed note.'],
  PARTS_MISSING: [
    409,
    'Parts of the arguments are not uploaded, or have expired. `details.missing` has their positions in `parts`.',
  ],
  RESOURCE_BUSY: [
    409,
    'The resource allows only one ticket at a time, and another ticket for it is in state `started` or `unsure`.',
  ],
  VOTE_REFUSED: [409, 'The relayed consensus vote is too late or too early. `details.reason` gives the reason.'],
  STALE_APPROVAL: [409, 'The approval has expired, was withdrawn, or is older than another change of the same item.'],
  WRONG_STATE: [409, "The ticket's current state does not allow this operation. See `details.ticket`."],
  ARGUMENTS_DROPPED: [410, 'The ticket has ended, and its large arguments were deleted to make room for newer ones.'],
  COMPACTED: [
    410,
    'Changes up to revision `details.compacted` were discarded. List again, then watch from the revision of the list.',
  ],
  DECISIONS_GONE: [410, 'The member stores only decisions from sequence `details.oldest` onward. Try another member.'],
  SNAPSHOT_GONE: [410, 'The member no longer has a part of this snapshot. Start again, or try another member.'],
  ANSWER_TOO_LARGE: [413, 'The transaction would read more than 256 KiB. Nothing was changed.'],
  PAYLOAD_TOO_LARGE: [413, 'The request exceeds the size limit.'],
  URI_TOO_LONG: [414, 'A segment of the URL path is longer than 256 characters.'],
  UNSUPPORTED_MEDIA_TYPE: [415, 'The content type of the body is not `application/json`.'],
  DEMO_BUSY: [429, 'Too many demonstrations are running or queued.'],
  ENVELOPE_FULL: [
    429,
    'Earlier requests used up the capacity of the envelope or batch. This request was not executed: submit it again.',
  ],
  POOL_FULL: [429, 'A queue is full, or the client table has no room for a new client. Retry later.'],
  RATE_LIMITED: [429, 'The client exceeded its rate limit.'],
  HEADERS_TOO_LARGE: [431, 'The headers are too large.'],
  INTERNAL: [500, 'The service failed unexpectedly. Its log contains the cause.'],
  REPLY_TOO_LARGE: [500, "The response exceeds the broker's message size limit. Use HTTP instead."],
  BALLOT_UNREADABLE: [503, "The ballot's encrypted tally cannot be decrypted."],
  BEHIND: [503, 'The member has not reached that revision, or does not have that result. Try another member.'],
  DEMO_FAILED: [503, 'The demonstration ran for more than 60 s, or failed.'],
  INDEX_DAMAGED: [503, "The member's index of decisions is corrupt. Try another member, or restart this one."],
  LEAVING: [503, 'The member is shutting down and did not accept the request. Try another member.'],
  LOG_DAMAGED: [503, 'The audit log was modified or corrupted, so the memory logger does not serve it.'],
  NO_CONTROL: [503, '`concordat up` did not respond to the live page.'],
  NO_MEMBER: [503, 'No member responded to the live page.'],
  NO_QUORUM: [503, 'The member cannot reach a quorum and did not accept the request. Try another member.'],
  NO_VALIDATOR: [503, 'No validator responded.'],
  NOT_A_MEMBER: [
    503,
    'The node follows the log but is not a member, and did not accept the request. Send it to a member.',
  ],
  NOT_ATTESTED: [503, 'Too few members signed the result. Retry with the same envelope.'],
  NOT_EXECUTED: [
    503,
    'The request was submitted, but had no effect or is still pending. Check its outcome before you retry.',
  ],
  OVERLOADED: [503, 'This NATS endpoint has reached its limit of concurrent requests.'],
  STOPPING: [503, 'The member stopped while it was handling the request. The request may still be decided.'],
  SWARM_KEY_NOT_MADE: [503, 'The members are still generating the swarm key of this epoch.'],
  SWARM_KEY_UNKNOWN: [503, 'No member has sent the swarm key or its public shares to the validator.'],
  TOO_FEW_PARTS: [
    503,
    "Too few members returned a partial signature. Retry, or use the certificate that lists the members' signatures.",
  ],
  TOO_MANY_CLIENTS: [503, 'The limit of open WebSockets is reached. Try another member.'],
  UNAVAILABLE: [503, 'The orchestrator found no member to serve the WebSocket.'],
  STATE_FULL: [
    507,
    'The shared state has reached a limit: `details.limit` names it and `details.max` is its value. Nothing was changed.',
  ],
} as const satisfies Readonly<Record<string, readonly [status: number, meaning: string]>>;

/** The code of an API error, such as `POOL_FULL`. */
export type ErrorCode = keyof typeof ERRORS;

/** The error codes that a member returns when it currently cannot get a request ordered. */
export const NOT_ORDERED = ['POOL_FULL', 'NO_QUORUM', 'NOT_A_MEMBER', 'LEAVING', 'STOPPING'] as const;
/** The error codes that a member returns when it cannot look up a proposal. */
export const NOT_KNOWN = ['UNKNOWN_PROPOSAL', 'PRUNED', 'INDEX_DAMAGED'] as const;
