/** The part of the prelude that defines `console`. It formats each line whether or not the host has a listener. */
export const CONSOLE = `{
  const ITEMS_MAX = 30;
  const DEPTH_MAX = 3;

  function show(value, depth) {
    if (typeof value === 'string') return depth === 0 ? value : stringify(value);
    if (typeof value === 'function') return '[Function]';
    if (typeof value === 'bigint') return value + 'n';
    if (typeof value !== 'object' || value === null || value instanceof Error || value instanceof RegExp) return String(value);
    if (value instanceof Date) return value.toJSON() ?? 'Invalid Date';
    if (depth === DEPTH_MAX) return '[' + typeOf(value) + ']';
    const listed = (items, each) => items.slice(0, ITEMS_MAX).map(each).join(', ') + (items.length > ITEMS_MAX ? ', ...' : '');
    if (isArray(value)) return '[' + listed(value, (item) => show(item, depth + 1)) + ']';
    if (value instanceof Map || value instanceof Set || ArrayBuffer.isView(value))
      return typeOf(value) + ' ' + show(Array.from(value), depth);
    return '{ ' + listed(keys(value), (key) => key + ': ' + show(value[key], depth + 1)) + ' }';
  }

  function lineOf(values) {
    try {
      const [first = '', ...rest] = values.map((value) => show(value, 0));
      const filled = typeof values[0] === 'string' ? first.replace(/%[sdifjoO]/g, (mark) => rest.shift() ?? mark) : first;
      return [filled, ...rest].join(' ');
    } catch {
      return '[a value that has no text]';
    }
  }

  const log = (level, values) => { host('log' + field(level) + field(lineOf(values))); };
  globalThis.console = { assert: (isTrue, ...values) => isTrue ? undefined : log('error', ['Assertion failed', ...values]) };
  for (const level of ['debug', 'dir', 'error', 'info', 'log', 'table', 'trace', 'warn'])
    console[level] = (...values) => log(level, values);
}`;
