import { sampledMutants, type Json } from './mutants';

type Verdict = { readonly holds: true } | { readonly holds: false; readonly reason: string };

/**
 * Verifies every `stride`-th variant of a valid value, and returns the number of variants. Throws unless `verify`
 * accepts the original and rejects each variant with a reason.
 */
export function countRejectedVariants(original: unknown, verify: (value: Json) => Verdict, stride = 1): number {
  const json = JSON.parse(JSON.stringify(original)) as Json;
  if (!verify(json).holds) throw new Error('the original is invalid');
  let count = 0;
  for (const { path, value } of sampledMutants(json, stride)) {
    const verdict = verify(value);
    if (verdict.holds) throw new Error(`accepted the variant ${path}`);
    if (verdict.reason === '') throw new Error(`rejected the variant ${path} without a reason`);
    count++;
  }
  return count;
}
