/** The cases that schedules with passkeys should reach. */
export const PASSKEY_EVENTS = [
  'passkey_counted',
  'key_file_counted',
  'later_key_counted',
  'granted',
  // Members refused an assertion.
  'altered',
  'replayed',
  'replayed_after_failure',
  'revoked',
  // A key proved itself, but its vote did not count.
  'removed_key',
  'own_ticket',
  'second_key',
  'moved_key',
] as const;
export type PasskeyEvent = (typeof PASSKEY_EVENTS)[number];
