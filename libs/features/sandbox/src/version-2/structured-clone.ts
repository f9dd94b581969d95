/** The part of the prelude that defines `structuredClone`. */
export const STRUCTURED_CLONE = `{
  const { ArrayBuffer, Date, Map, Set } = globalThis;
  const ERRORS = { __proto__: null, EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError };
  const WRAPPERS = [Boolean, Number, String, BigInt];
  const UNCLONEABLE = [Promise, WeakMap, WeakSet, WeakRef, FinalizationRegistry, Symbol, Iterator];
  const cannotClone = (what) => { throw domError('DataCloneError', 25, what + ' could not be cloned'); };

  // Returns the copy of an object that cannot contain others, or undefined.
  function copyOfLeaf(value, copies) {
    if (value instanceof Date) return new Date(value.getTime());
    if (value instanceof RegExp) return new RegExp(value.source, value.flags);
    if (value instanceof SharedArrayBuffer || (value instanceof ArrayBuffer && value.resizable))
      unsupported('cloning a shared or resizable buffer', 'use a plain ArrayBuffer');
    if (value instanceof ArrayBuffer) return value.slice(0);
    if (ArrayBuffer.isView(value))
      return new globalThis[typeOf(value)](clone(value.buffer, copies), value.byteOffset, value.length ?? value.byteLength);
    if (UNCLONEABLE.some((type) => value instanceof type)) cannotClone('an object of type ' + typeOf(value));
    return WRAPPERS.some((type) => value instanceof type) ? Object(value.valueOf()) : undefined;
  }

  function clone(value, copies) {
    if (typeof value === 'function' || typeof value === 'symbol') cannotClone('a ' + typeof value);
    if (typeof value !== 'object' || value === null) return value;
    let copy = copies.get(value);
    if (copy !== undefined) return copy;
    if (getPrototypeOf(value) === objectPrototype || isArray(value)) return cloneProperties(value, copies);
    if (value instanceof Map) {
      copies.set(value, copy = new Map());
      for (const [key, item] of [...value]) copy.set(clone(key, copies), clone(item, copies));
    } else if (value instanceof Set) {
      copies.set(value, copy = new Set());
      for (const item of [...value]) copy.add(clone(item, copies));
    } else if (Error.isError(value)) {
      copies.set(value, copy = new (ERRORS[value.name] ?? Error)(hasOwn(value, 'message') ? value.message : undefined));
      copy.stack = value.stack;
      if (hasOwn(value, 'cause')) define(copy, 'cause', clone(value.cause, copies));
    } else copies.set(value, copy = copyOfLeaf(value, copies) ?? cloneProperties(value, copies));
    return copy;
  }

  function cloneProperties(value, copies) {
    const copy = isArray(value) ? [] : {};
    copies.set(value, copy);
    for (const key of keys(value)) {
      const item = clone(value[key], copies);
      if (key === '__proto__') define(copy, key, item, true);
      else copy[key] = item;
    }
    if (isArray(value)) copy.length = value.length;
    return copy;
  }

  define(globalThis, 'structuredClone', function structuredClone(value, options) {
    if (arguments.length === 0) refuse('the value must be specified');
    if ([...options?.transfer ?? []].length > 0) unsupported('the option transfer', 'omit it');
    return clone(value, new Map());
  });
}`;
