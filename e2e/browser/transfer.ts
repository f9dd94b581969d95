import type { Phone } from './phone';

/** HTTP bytes in both directions: headers, and bodies as they are sent. The overhead of TLS and TCP is not included. */
export interface Transfer {
  readonly assetBytes: number;
  readonly apiBytes: number;
  readonly totalBytes: number;
}

const headerBytes = (headers: Readonly<Record<string, string>>): number =>
  Object.entries(headers).reduce((sum, [name, value]) => sum + `${name}: ${value}\r\n`.length, 0);

/**
 * Opens a waiting ticket's link, signs in, and returns what the browser has transferred when the buttons appear. The
 * cache has the page's files since the enrolment, unless `cache` is `empty`. Start the browser with `trustingFlags`.
 */
export async function measureOpening(phone: Phone, link: string, cache: 'kept' | 'empty' = 'kept'): Promise<Transfer> {
  await phone.page.goto('about:blank');
  const devTools = await phone.page.context().newCDPSession(phone.page);
  const toApi = new Set<string>();
  const parts: { readonly requestId: string; readonly bytes: number }[] = [];
  devTools.on('Network.requestWillBeSent', ({ requestId, request: { method, url, postData = '' } }) => {
    const { pathname, search } = new URL(url);
    if (pathname.startsWith('/api/')) toApi.add(requestId);
    parts.push({ requestId, bytes: Buffer.byteLength(`${method} ${pathname}${search} HTTP/1.1\r\n\r\n${postData}`) });
  });
  devTools.on('Network.requestWillBeSentExtraInfo', ({ requestId, headers }) =>
    parts.push({ requestId, bytes: headerBytes(headers) }),
  );
  devTools.on('Network.loadingFinished', ({ requestId, encodedDataLength: bytes }) => parts.push({ requestId, bytes }));
  await devTools.send('Network.enable');
  if (cache === 'empty') await devTools.send('Network.clearBrowserCache');
  await phone.signInAt(link);
  await phone.page.getByRole('button', { name: 'Reject' }).waitFor();
  // Detaching any session would also remove the phone's virtual authenticator.
  await devTools.send('Network.disable');
  const sum = (some: typeof parts): number => some.reduce((total, { bytes }) => total + bytes, 0);
  const apiBytes = sum(parts.filter(({ requestId }) => toApi.has(requestId)));
  return { assetBytes: sum(parts) - apiBytes, apiBytes, totalBytes: sum(parts) };
}
