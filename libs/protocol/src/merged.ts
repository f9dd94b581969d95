/**
 * `{ ...base, ...more }`, for what is made with every message. V8 up to Node.js 20 gives each object that begins as a spread and
 * then gains a field a hidden class of its own, so that all code that reads it misses its inline caches.
 */
export const merged = <Base extends object, const More extends object>(base: Base, more: More): Base & More =>
  Object.assign({}, base, more);
