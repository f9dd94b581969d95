import type { AdmittedClient } from './types';

// Commands and the live page show clients with these functions, so that no client can look like another in either.

/** The text that stands for each admitted client, by client id. */
export type ClientNames = Readonly<Record<string, string>>;

export const isClientId = (text: string): boolean => /^[\w-]{43}$/.test(text);

/** Returns the distinct strings in a JSON value that have the form of a client id. */
export function clientIdsIn(value: unknown): string[] {
  const ids = new Set<string>();
  JSON.stringify(value, (_, each: unknown) => {
    if (typeof each === 'string' && isClientId(each)) ids.add(each);
    return each;
  });
  return [...ids];
}

/** Returns `party/name`. A revoked client is shown with its id, because another key may have its name now. */
export const displayName = ({ id, party, name, state }: AdmittedClient): string =>
  state === 'admitted' ? `${party}/${name}` : `${id} (revoked, was ${party}/${name})`;

export const namesOf = (clients: readonly (AdmittedClient | null)[]): ClientNames =>
  Object.fromEntries(clients.flatMap((client) => (client === null ? [] : [[client.id, displayName(client)]])));

/** Returns true if free text could be mistaken for a client's name or id. Many characters look like a slash. */
export const resemblesClient = (text: string): boolean => /[^ -~À-ſ]|\/|[\w-]{43}/.test(text);

/** Shows a client with the label that a policy gives it. The label is free text, so it comes first only if it is harmless. */
export function withLabel(client: string, label: string): string {
  if (label === '') return client;
  return resemblesClient(label) ? `${client} (labelled ${JSON.stringify(label)})` : `${label} (${client})`;
}
