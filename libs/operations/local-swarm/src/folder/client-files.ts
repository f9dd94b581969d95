/** The directory, next to a member's key, with the changes of clients that the member has to apply and order. */
export const CLIENT_CHANGES = 'client-changes';
/** The directory, next to a member's key, in which the commands record the clients that they have admitted. */
export const CLIENT_RECORDS = 'clients';
