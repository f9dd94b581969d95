/** The part of the prelude that defines `toJson` and `store`. */
export const STORE = String.raw`
  const DateType = Date;
  function check(key, value) {
    const type = typeof value;
    if (type === 'string' || type === 'boolean') return value;
    if (type === 'number') {
      if (value < 2 ** 53 && value > -(2 ** 53)) return value;
      if (!isFinite(value)) notJson('' + value, key);
      // From 1e21 on, the text has an exponent, so no reader takes it for an exact integer.
      return value < 1e21 && value > -1e21 ? host('unsafe_integer' + field('' + value)) : value;
    }
    if (value === undefined) return isArray(this) ? notJson('undefined in an array', key) : value;
    if (value === null) return this[key] instanceof DateType ? notJson('an invalid Date', key) : value;
    if (type !== 'object') notJson('a ' + type, key);
    const isPlain = getPrototypeOf(value) === objectPrototype || isArray(value) || typeOf(value) === 'Object';
    return isPlain ? value : notJson('an object of type ' + typeOf(value), key);
  }
  function toJson(value) {
    try {
      return isSafeInteger(value) ? '' + value : stringify(value, check) ?? notJson('undefined', '');
    } catch (error) {
      throw error?.message === 'circular reference' ? notJson('a circular reference', '') : error;
    }
  }

  const text = (value, name) => typeof value === 'string' ? field(value) : refuse(name + ' must be a string');
  function checkSurplus(usage, surplus) {
    // As in keys.map(store.get), an array passes an index and itself.
    if (typeof surplus[0] === 'number' && isArray(surplus[1])) return;
    for (let index = 0; index < surplus.length; index++)
      if (surplus[index] !== undefined) deny('store.' + usage + ' takes no further arguments or options');
  }
  function rangeOf(options) {
    if (typeOf(options) !== 'Object') refuse('the options must be an object: { after, limit }');
    for (const name in options)
      if (name !== 'after' && name !== 'limit' && options[name] !== undefined)
        deny('store.list has no option ' + stringify(name) + ': use after and limit, and keys that sort in the order that you need');
    const { after = '', limit } = options;
    if (limit !== undefined && !(isSafeInteger(limit) && limit >= 0)) refuse('limit must be an integer of at least 0');
    return text(after, 'after') + '\n' + (limit ?? null);
  }
  const store = {
    get(key, ...surplus) {
      if (surplus.length > 0) checkSurplus('get(key)', surplus);
      const json = host('get' + text(key, 'the key'));
      return json === undefined ? json : parse(json);
    },
    put(key, value, ...surplus) {
      if (surplus.length > 0) checkSurplus('put(key, value)', surplus);
      // The host converts plain data itself, unless all objects or arrays have inherited a toJSON.
      if (typeof key === 'string' && !('toJSON' in arrayPrototype) && host('put_plain', key, value) === undefined) return;
      host('put' + text(key, 'the key') + '\n' + toJson(value));
    },
    delete(key, ...surplus) {
      if (surplus.length > 0) checkSurplus('delete(key)', surplus);
      return host('delete' + text(key, 'the key')) === 'true';
    },
    list(prefix = '', options = { __proto__: null }, ...surplus) {
      checkSurplus('list(prefix, { after, limit })', surplus);
      return parse(host('list' + text(prefix, 'the prefix') + rangeOf(options)));
    },
  };
`;
