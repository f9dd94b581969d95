import { toBase64Url, ZERO_DIGEST } from '@concordat/protocol';
import { replacementBytes } from '../clients/client-record';
import type { ReplaceClientKey } from '../clients/types';
import { idOf, keyOf, signatureOf } from './bench';

/** Returns the request that gives a bench's client the key of another name. */
export const replacement = (client: string, key: string, swarmId = ZERO_DIGEST): ReplaceClientKey => ({
  op: 'replace_client_key',
  id: idOf(client),
  key: toBase64Url(keyOf(key)),
  proof: toBase64Url(signatureOf(key, replacementBytes(swarmId, idOf(client)))),
});
