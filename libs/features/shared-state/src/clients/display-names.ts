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

/** Like `displayName`, with the origin of a passkey, for the operators who give a key its rights. */
export const keyName = (client: AdmittedClient): string =>
  client.passkey === undefined ? displayName(client) : `${displayName(client)} [passkey at ${client.passkey.origin}]`;

export const namesOf = (clients: readonly (AdmittedClient | null)[], nameOf = displayName): ClientNames =>
  Object.fromEntries(clients.flatMap((client) => (client === null ? [] : [[client.id, nameOf(client)]])));

/** Returns the key by which an approver is shown: the first that is not revoked, and one with a name if possible. */
export function shownKey(
  { id, keys = [id] }: { readonly id: string; readonly keys?: readonly string[] | undefined },
  names: ClientNames = {},
): string {
  const usable = keys.filter((key) => names[key]?.startsWith(`${key} `) !== true);
  return usable.find((key) => key in names) ?? usable[0] ?? keys[0] ?? id;
}

/** Returns true if free text could be mistaken for a client's name or id. Many characters look like a slash. */
export const resemblesClient = (text: string): boolean => /[^ -~À-ſ]|\/|[\w-]{43}/.test(text);

/** Shows a client with the label that a policy gives it. The label is free text, so it comes first only if it is harmless. */
export function withLabel(client: string, label: string): string {
  if (label === '') return client;
  return resemblesClient(label) ? `${client} (labelled ${JSON.stringify(label)})` : `${label} (${client})`;
}
