// An application with libraries, which libraries.spec.ts bundles.
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import * as z from 'zod';

const schemas = Array.from({ length: 64 }, () =>
  z.object({
    id: z.string().min(1).max(40),
    cents: z.number().int().positive(),
    contact: z.email().optional(),
    due: z.iso.datetime().optional(),
  }),
);

export const calls = {
  credit: (input) => bytesToHex(sha256(utf8ToBytes(schemas[0].parse(input).id))),
  isUrl: (input) => z.url().safeParse(input).success,
};
