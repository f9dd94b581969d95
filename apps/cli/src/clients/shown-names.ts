import { type AdmittedClient, StateError } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { CLIENT_BOUNDS } from '@concordat/shared-state';
import { clientIdsIn, type ClientNames, displayName, namesOf } from '@concordat/shared-state/display-names';
import { type HttpApi } from '@concordat/tooling';
import { type Output } from '../output/output';

/** Names are a convenience, so a command does not wait long for them. */
const LOOKUP = { timeoutMs: 3_000 };
/** An id that is a word of a message. The id in a stored key, `~<id>/`, is not. */
const ID_IN_TEXT = /(?<![\w~/-])[\w-]{43}(?![\w/-])/g;

type Format = Pick<Output, 'json'>;

/** Formats a client by its name if it has one, and otherwise by its id. */
export const clientText = (id: string, names: ClientNames): string =>
  id === '' ? 'a caller without a key' : (names[id] ?? id);

export const clientTexts = (ids: readonly string[], names: ClientNames): string[] =>
  ids.map((id) => clientText(id, names));

/**
 * Returns the names of the clients whose ids occur in `value`, from a verified read. Returns none for JSON output, and if
 * the lookup fails. The ids are then shown.
 */
export async function namesIn(
  { clients }: Pick<StateClient, 'clients'>,
  value: unknown,
  { json }: Format,
  nameOf = displayName,
): Promise<ClientNames> {
  return json ? {} : namesOf(await clients.getMany(clientIdsIn(value), LOOKUP).catch(() => []), nameOf);
}

/** Like `namesIn`, for the commands that show one member's unverified responses. */
export async function reportedNamesIn(member: () => HttpApi, value: unknown, { json }: Format): Promise<ClientNames> {
  const ids = json ? [] : clientIdsIn(value);
  const found: (AdmittedClient | null)[] = [];
  try {
    while (ids.length > 0)
      found.push(
        ...(await member().call('get_clients', { clients: ids.splice(0, CLIENT_BOUNDS.listed) }, LOOKUP)).clients,
      );
    return namesOf(found);
  } catch {
    return {};
  }
}

/** Replaces the client ids in the message of a refusal by names. Returns other errors unchanged. */
export async function withNames(
  thrown: unknown,
  swarm: Pick<StateClient, 'clients'>,
  format: Format,
): Promise<unknown> {
  if (!(thrown instanceof StateError) || thrown.code === 'UNKNOWN_OUTCOME') return thrown;
  const names = await namesIn(swarm, thrown.message.match(ID_IN_TEXT), format);
  return Object.assign(thrown, { message: thrown.message.replace(ID_IN_TEXT, (id) => clientText(id, names)) });
}
