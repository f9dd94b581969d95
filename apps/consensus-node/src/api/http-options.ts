import { OPERATIONS } from '@concordat/api';
import { JSON_DEPTH_MAX, METADATA_BYTES_MAX, VALUE_BYTES_MAX } from '@concordat/protocol';
import { type HttpOptions } from '@concordat/service';
import { TICKET_BOUNDS } from '@concordat/shared-state';
import { type StatusPort } from '../member/member-port';

/**
 * The size limit of an HTTP body or WebSocket frame. It is large enough for the largest value and metadata, even if
 * JSON escapes every character as six bytes, plus the other fields of a request.
 */
export const BODY_BYTES_MAX = 6 * (VALUE_BYTES_MAX + METADATA_BYTES_MAX) + 4_096;

/** The corresponding limit for a ticket request with the largest arguments. */
const TICKET_BODY_BYTES_MAX = 6 * TICKET_BOUNDS.largeArgumentBytes + 16_384;

/** The limit for the WebAuthn calls that anybody may make. It leaves room for an attestation with certificates. */
export const CEREMONY_BYTES_MAX = 32 * 1024;

/** Returns how a member reads HTTP requests and writes responses. */
export const memberHttpOptions = (member: StatusPort): HttpOptions => ({
  stateHeaders: () => ({ 'X-Consensus-View': String(member.state().view), 'X-Node-State': member.health() }),
  // The body may be one level deeper than a proposed value, because the body contains the value.
  bodyDepthMax: JSON_DEPTH_MAX + 1,
  bodyBytesMax: BODY_BYTES_MAX,
  routeBytesMax: {
    [OPERATIONS.ask_ticket.http]: TICKET_BODY_BYTES_MAX,
    [OPERATIONS.check_invitation.http]: CEREMONY_BYTES_MAX,
    [OPERATIONS.enrol_passkey.http]: CEREMONY_BYTES_MAX,
    [OPERATIONS.begin_sign_in.http]: CEREMONY_BYTES_MAX,
    [OPERATIONS.sign_in.http]: CEREMONY_BYTES_MAX,
  },
});
