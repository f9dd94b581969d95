// The parts that both versions of the prelude contain.
export const SAVED_BUILT_INS = `  const { parse, stringify } = JSON;
  const { apply, construct, getPrototypeOf } = Reflect;
  const { keys } = Object;
  const { isArray } = Array;
  const { isFinite, isSafeInteger } = Number;
  const { String, TypeError } = globalThis;
  const unbind = (method) => Function.prototype.call.bind(method);
  const slice = unbind(String.prototype.slice);
  const tagOf = unbind(Object.prototype.toString);
  const functionPrototype = Function.prototype;
  const engineErrors = { __proto__: null };
  for (const type of [TypeError, RangeError, ReferenceError, SyntaxError, URIError, InternalError])
    engineErrors[type.name] = type.prototype;

  const refuse = (message) => { throw new TypeError(message); };`;

export const MESSAGE_FIELDS = `  const field = (text) => '\\n' + stringify(slice(text, 0, 2000));
  const notJson = (what, key) => host('not_json' + field(key === '' ? what : what + ' at ' + stringify(key)));`;

export const ENTRY_POINTS = `  const functions = { __proto__: null };
  function register(kind, group = {}) {
    if (tagOf(group) !== '[object Object]') throw 'the export ' + kind + ' must be an object of functions';
    const names = keys(group);
    let list = '';
    for (let index = 0; index < names.length; index++) {
      const path = kind + '.' + names[index];
      const method = group[names[index]];
      if (typeof method !== 'function') throw path + ' must be a function';
      if (getPrototypeOf(method) !== functionPrototype) throw path + ' must not be async or a generator';
      functions[path] = { method, group };
      list += (index === 0 ? '' : ',') + stringify(names[index]);
    }
    return '\\n[' + list + ']';
  }
  const load = ({ calls, queries }) => 'ok' + register('calls', calls) + register('queries', queries);

  function run(request) {
    const { 0: path, 1: caller, 2: time, 3: input } = parse(request);
    const { method, group } = functions[path];
    const result = apply(method, group, [input, time === null ? { store, caller } : { store, caller, time }]);
    return 'ok\\n' + (result === undefined ? 'null' : toJson(result));
  }`;

/**
 * The script that runs in the engine before an application of version 1. Every character is part of the protocol,
 * because it changes the base image and so the instruction counts.
 *
 * The script evaluates to a function that takes the host function, and returns `load`, `run` and `describe`. These
 * return messages, and `host` takes one: see messages.ts. An application can change every global and prototype, so the
 * script saves the built-in functions that it needs, and uses no method calls or iterators later. The host verifies
 * each message nevertheless.
 */
export const PRELUDE = `'use strict';
(host) => {
${SAVED_BUILT_INS}
  const noClock = () => refuse('an application has no clock: use the time that a call receives, as in new Date(time)');
  Date.now = noClock;
  globalThis.Date = Date.prototype.constructor = new Proxy(Date, {
    __proto__: null,
    apply: noClock,
    construct: (target, values, newTarget) => values.length === 0 ? noClock() : construct(target, values, newTarget),
  });
  Math.random = () => refuse('an application has no randomness: pass a random value in the input');
  globalThis.console = {};
  for (const name of ['assert', 'debug', 'dir', 'error', 'info', 'log', 'table', 'trace', 'warn'])
    console[name] = () => {};

${MESSAGE_FIELDS}
  function check(key, value) {
    switch (typeof value) {
      case 'string':
      case 'boolean':
        return value;
      case 'number':
        return isFinite(value) ? value : notJson('' + value, key);
      case 'undefined':
        return isArray(this) ? notJson('undefined in an array', key) : value;
      case 'object':
        if (value === null || isArray(value) || tagOf(value) === '[object Object]') return value;
        return notJson('an object of type ' + slice(tagOf(value), 8, -1), key);
      default:
        return notJson('a ' + typeof value, key);
    }
  }
  function toJson(value) {
    if (isFinite(value)) return '' + value;
    try {
      return stringify(value, check) ?? notJson('undefined', '');
    } catch (error) {
      if (error?.message === 'circular reference') notJson('a circular reference', '');
      throw error;
    }
  }

  const text = (value, name) => typeof value === 'string' ? field(value) : refuse(name + ' must be a string');
  const store = {
    get(key) {
      const json = host('get' + text(key, 'the key'));
      return json === undefined ? json : parse(json);
    },
    put(key, value) {
      host('put' + text(key, 'the key') + '\\n' + toJson(value));
    },
    delete: (key) => host('delete' + text(key, 'the key')) === 'true',
    list(prefix = '', options = { __proto__: null }) {
      if (typeof options !== 'object' || options === null) refuse('the options must be an object: { after, limit }');
      const { after = '', limit } = options;
      if (limit !== undefined && !(isSafeInteger(limit) && limit >= 0)) refuse('limit must be an integer of at least 0');
      return parse(host('list' + text(prefix, 'the prefix') + text(after, 'after') + '\\n' + (limit ?? null)));
    },
  };

  function describe(error) {
    try {
      if (typeof error !== 'object' || error === null) return 'threw' + field(String(error));
      const { name, message, stack } = error;
      if (typeof message !== 'string') return 'threw' + field(stringify(error));
      if (engineErrors[name] !== getPrototypeOf(error)) return 'threw' + field(message || name);
      return 'threw' + field(name + ': ' + message) + field(String(stack));
    } catch {
      return 'threw' + field('the application threw a value that has no text');
    }
  }

${ENTRY_POINTS}

  return [load, run, describe];
}`;
