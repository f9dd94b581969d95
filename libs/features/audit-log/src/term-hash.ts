/**
 * Returns 30 bits of the FNV-1a hash of a term's UTF-16 code units, which JavaScript engines store without allocation.
 * Archives store these hashes, so the function must not change. A collision costs only the read of an entry, because a
 * search compares the entry itself with its query.
 */
export function termHash(field: 'key' | 'member' | 'person' | 'cause', value: string): number {
  const term = `${field} ${value}`;
  let hash = 0x811c9dc5;
  for (let at = 0; at < term.length; at++) hash = Math.imul(hash ^ term.charCodeAt(at), 0x01000193);
  return hash >>> 2;
}
