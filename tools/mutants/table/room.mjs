import { patch, test } from './build.mjs';

/** Mutants of the reports on the room in the shared state, and on a member's memory. */
export const ROOM = [
  {
    name: 'room-shown-to-restricted-client',
    section: '17.7',
    rule: "The status does not show other clients' use to a restricted client.",
    patches: [patch('node/api/status-answers', 'reader === undefined && { ticket_room', 'true && { ticket_room')],
    killers: [test('node/api/status-answers')],
  },
  {
    name: 'reclaimable-bytes-count-as-full',
    section: '17.8',
    rule: 'Bytes that tickets free by shrinking early do not make the pool or a quota nearly full.',
    patches: [patch('shared-state/clients/share-use', 'used.bytes - (forecast?.reclaimable_bytes ?? 0)', 'used.bytes')],
    killers: [test('node/member/quota-watch')],
  },
  {
    name: 'reclaimable-bytes-hide-full-share',
    section: '17.8',
    rule: "Tickets that may shrink early count as used in a party's share.",
    patches: [patch('shared-state/clients/share-use', 'isOneAccount(holder) ?', 'true ?')],
    killers: [test('node/member/quota-watch')],
  },
  {
    name: 'container-limit-ignored',
    section: '14.4',
    rule: "A member compares the limit of the state with its control group's memory, not only with its machine's.",
    patches: [patch('node/member/memory-budget', 'process.constrainedMemory() || Infinity', 'Infinity')],
    killers: [test('node/member/memory-budget')],
  },
];
