/** The screen that the fragment of the page's address selects. */
export type Route =
  | { readonly screen: 'invitation'; readonly invitation: string }
  | { readonly screen: 'ticket'; readonly id: number }
  | { readonly screen: 'code' | 'list' };

export function routeAt(fragment: string): Route {
  const fields = new URLSearchParams(fragment.slice(1));
  const invitation = fields.get('invite');
  const ticket = fields.get('ticket') ?? '';
  if (invitation !== null) return { screen: 'invitation', invitation };
  if (/^[1-9]\d*$/.test(ticket) && Number.isSafeInteger(Number(ticket)))
    return { screen: 'ticket', id: Number(ticket) };
  return { screen: fields.has('code') ? 'code' : 'list' };
}

/** Returns the same address at `localhost` if its host is a loopback IP address, where browsers refuse passkeys. */
export function atLocalhost(address: string): string | undefined {
  const url = new URL(address);
  if (url.hostname !== '127.0.0.1' && url.hostname !== '[::1]') return undefined;
  url.hostname = 'localhost';
  return url.href;
}
