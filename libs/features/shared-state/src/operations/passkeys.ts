import { object } from '@concordat/protocol/checks';
import { clientIdText, count, matching } from '../checks';
import type { OperationTable } from './entry';
import { TICKET_OPERATIONS } from './tickets';

const bytes = matching(/^[\w-]{1,2048}$/, 'not_base64url');
const assertion = object({ authenticator_data: bytes, client_data: bytes, signature: bytes });
const [required, optional] = TICKET_OPERATIONS.vote.shape;

/** The operations of passkeys (Spec §18). */
export const PASSKEY_OPERATIONS = {
  // It is closed to restricted clients, because the result contains a ticket from the voter's scope.
  passkey_vote: {
    since: 4,
    shape: [{ ...required, voter: clientIdText, revision: count, assertion }, optional],
    permission: 'anybody',
    affects: 'all',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'ticket',
  },
} as const satisfies Partial<OperationTable>;
