import { patch, seeds, test } from './build.mjs';

/** @param {string} name @param {string} rule @param {import('../types').Patch} change @param {import('../types').Killer} killer */
const mutant = (name, rule, change, killer) => ({
  name: `large-${name}`,
  section: '15',
  rule,
  patches: [change],
  killers: [killer],
});

/** @param {string} file @param {string} find @param {string} replace */
const inTickets = (file, find, replace) => patch(`shared-state/tickets/${file}`, find, replace);

/** @param {string} title */
const spec = (title) => test('shared-state/tickets/large-arguments', title);

/** Mutants of the rules for ticket arguments that are uploaded in parts. */
export const LARGE_ARGUMENTS = [
  mutant(
    'digest-unchecked',
    "Uploaded arguments must match the ticket's digest.",
    inTickets('large-arguments', "salt: '' }) !== digest", "salt: '' }) === ''"),
    spec('is refused if its request does not match the upload, which stays usable (request with another digest)'),
  ),
  mutant(
    'form-unchecked',
    'Uploaded arguments must be canonical JSON.',
    inTickets('large-arguments', 'if (areCanonical(text))', 'if (true)'),
    spec('is refused for arguments with a duplicate field'),
  ),
  mutant(
    'size-unchecked',
    'Arguments have at most 1 MiB.',
    inTickets('large-arguments', ' || size > most', ''),
    spec('is refused for arguments with one byte more than 1 MiB'),
  ),
  mutant(
    'upload-by-anybody',
    "Only a policy's requesters upload parts.",
    inTickets('lifecycle', 'if (isFailure(permitted)) return permitted;', ''),
    spec('is rejected if the policy does not list the requester, or an operator has suspended the requester'),
  ),
  mutant(
    'parts-shared',
    "A requester cannot use up another requester's parts.",
    inTickets('uploads', '[requester, kind, key, part]', '[kind, key, part]'),
    spec('by an anonymous client cannot be used by an authenticated client or overwritten by another anonymous client'),
  ),
  mutant(
    'parts-never-expire',
    'Abandoned parts expire.',
    inTickets('uploads', '.u64() > time', '.u64() > 0'),
    spec('is deleted after a timeout if no ticket request uses it'),
  ),
  mutant(
    'usage-lost-at-restart',
    "A restarted member counts the arguments of open tickets towards their requester's limit.",
    inTickets('large-arguments', 'ticket.arguments_bytes ?? 0', '0'),
    spec('rejects uploads above the per-requester or total limit, and has room again when a ticket ends'),
  ),
  mutant(
    'arguments-never-freed',
    'The arguments of ended tickets use a bounded share of the state.',
    inTickets('stored-arguments', ' * ARGUMENT_SHARES.ended', ''),
    spec(
      'discards the arguments of older finished tickets, but keeps those of unfinished and recently finished tickets',
    ),
  ),
  mutant(
    'work-uncounted',
    'Verifying arguments counts towards the work limit of a batch.',
    inTickets('large-arguments', 'bytes.length / BYTES_PER_STEP.verify', '0'),
    spec('may have 1 MiB of arguments, but at most two tickets of that size are created per consensus batch'),
  ),
  mutant(
    'arguments-not-inherited',
    'A successor keeps the arguments of its tickets.',
    patch('shared-state/successor-state', "'arguments',", ''),
    spec('keeps its arguments after a restore from a snapshot, while uploads that belong to no ticket are discarded'),
  ),
  mutant(
    'arguments-cut',
    'Members store all of the arguments that they verified.',
    inTickets('stored-arguments', 'bytes.slice(start, end)', 'bytes.slice(start + 1, end)'),
    seeds(10, ['ticket-state'], { protocol: 3, tickets: true }),
  ),
  mutant(
    'read-unverified',
    "The client returns only arguments that match the ticket's digest.",
    patch('client/tickets/large-arguments', '=== digest)', "!== '')"),
    test('client/tickets/large-arguments', 'are returned only if they match the digest in the ticket (16385 bytes)'),
  ),
  mutant(
    'arguments-approved-unread',
    'A model approves uploaded arguments only after reading them.',
    patch('agent-tools/mcp/shown-ticket', 'ticket.arguments_bytes !== undefined ||', ''),
    test(
      'agent-tools/mcp/served-tools',
      'let an agent approve a ticket with large, separately uploaded arguments only after the agent has read them in full',
    ),
  ),
];
