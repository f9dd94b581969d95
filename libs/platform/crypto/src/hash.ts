import { hash } from 'node:crypto';
import type { Hash } from '@concordat/protocol';

/** SHA-256 using OpenSSL. It computes the same function as `portableHash`, several times faster. */
export const nativeHash: Hash = (...parts) => new Uint8Array(hash('sha256', Buffer.concat(parts), 'buffer'));
