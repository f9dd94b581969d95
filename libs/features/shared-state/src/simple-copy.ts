const isScalar = (value: unknown): boolean =>
  typeof value === 'string'
    ? value.isWellFormed()
    : typeof value === 'boolean' || (Number.isSafeInteger(value) && !Object.is(value, -0));

/**
 * Returns the same as `JSON.parse(JSON.stringify(request))`, without encoding the strings, which may be large. Returns
 * undefined unless each field is valid text, an integer, a boolean, undefined, or an object of such fields.
 */
export function simpleCopy(request: unknown, depthMax = 1): object | undefined {
  if (typeof request !== 'object' || request === null || Object.getPrototypeOf(request) !== Object.prototype)
    return undefined;
  if ('toJSON' in request) return undefined;
  const copy: Record<string, unknown> = {};
  for (const field of Object.keys(request)) {
    const value: unknown = Reflect.get(request, field);
    if (value === undefined) continue;
    const copied = isScalar(value) ? value : depthMax > 0 ? simpleCopy(value, depthMax - 1) : undefined;
    if (copied === undefined || field === '__proto__') return undefined;
    copy[field] = copied;
  }
  return copy;
}
