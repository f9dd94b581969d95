/** The part of the prelude that corrects or refuses what QuickJS does differently from Node.js, except for dates. */
export const ENVIRONMENT = `
  Math.random = () => deny('an application has no randomness: pass a random value in the input');

  const refuseMethod = ({ prototype }, name, advice) => define(prototype, name, () => unsupported(name, advice));
  for (const name of ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString'])
    refuseMethod(Date, name, 'use toISOString, and apply locales and time zones in the client');
  for (const type of [Number, BigInt]) refuseMethod(type, 'toLocaleString', 'use toFixed or toString');
  refuseMethod(String, 'localeCompare', 'compare with < and >, after toLowerCase if case does not matter');
  for (const name of ['LowerCase', 'UpperCase']) {
    const convert = unbind(String.prototype['to' + name]);
    String.prototype['toLocale' + name] = function (locale) {
      return locale === undefined ? convert(this) : unsupported('toLocale' + name + ' with a locale', 'use to' + name);
    };
  }

  // Schema libraries take any exception of URL to mean that a text is invalid, so the class must exist and refuse.
  for (const name of ['URL', 'URLSearchParams']) {
    const type = function () { unsupported(name, 'check the text with a regular expression'); };
    define(globalThis, name, assign(type, { canParse: type, parse: type }));
  }

  // Intl is absent while a module loads, so that a library that tests for it chooses its own code.
  const intl = {};
  for (const name of ['Collator', 'DateTimeFormat', 'DisplayNames', 'DurationFormat', 'ListFormat', 'Locale', 'NumberFormat',
    'PluralRules', 'RelativeTimeFormat', 'Segmenter', 'getCanonicalLocales', 'supportedValuesOf']) {
    intl[name] = function () { unsupported('Intl.' + name, 'apply locales and time zones in the client'); };
    intl[name].supportedLocalesOf = intl[name];
  }

  // QuickJS frees a target at once, but it must stay until the end of the run.
  globalThis.WeakRef = class WeakRef extends globalThis.WeakRef {
    #target;
    constructor(target) {
      super(target);
      this.#target = target;
    }
  };

  // QuickJS returns the signed value for many widths, such as 32 and 64 bits.
  const { asUintN } = BigInt;
  BigInt.asUintN = (bits, value) => {
    const result = asUintN(bits, value);
    return result < 0n ? result + (1n << BigInt(Math.trunc(bits))) : result;
  };

  define(Error, 'captureStackTrace', (target) => { define(target, 'stack', new Error().stack); });
`;
