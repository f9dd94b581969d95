/**
 * The part of the prelude that adapts `Date`. ECMAScript defines the parsing only of ISO 8601 and of a date's own texts.
 * Engines read other texts differently, so those are refused.
 */
export const DATES = String.raw`{
  const NativeDate = Date;
  const { parse: parseNatively, UTC, prototype } = Date;
  const ISO = /^(\d{4}|[+-]\d{6})(?:-(\d\d)(?:-(\d\d)(?:[T ](\d\d):(\d\d)(?::(\d\d)(?:\.(\d{1,9}))?)?(?:Z|([+-])([01]\d|2[0-3]):?([0-5]\d))?)?)?)?$/;
  // Date.UTC reads the years 0 to 99 as 1900 to 1999. The calendar repeats after 400 years.
  const CYCLE_MS = 146097 * 86400000;
  const unknownFormat = (text) =>
    unsupported('the date format of ' + stringify(slice(text, 0, 100)), 'use ISO 8601, such as 2026-01-31T12:00:00Z');

  function parseIso([text, year, month = 1, day = 1, hour = 0, minute = 0, second = 0, fraction = '', sign, hours, minutes]) {
    const ms = +slice(fraction + '000', 0, 3);
    const isValid = month >= 1 && month <= 12 && day >= 1 && day <= 31 && minute < 60 && second < 60 &&
      (hour < 24 || (+hour === 24 && +minute + +second + +fraction === 0));
    // V8 passes these texts to its parser for other formats, which guesses the order of the fields.
    if (year === '-000000' || ((!isValid || text.includes(' ')) && (year < 1000 || year.length > 4 || +hour === 24)))
      unknownFormat(text);
    if (!isValid) return NaN;
    const offset = sign === undefined ? 0 : (sign + 1) * (hours * 60 + +minutes);
    const cycles = year >= 0 && year < 100 ? 1 : 0;
    return UTC(+year + 400 * cycles, month - 1, day, hour, minute - offset, second, ms) - cycles * CYCLE_MS;
  }

  function parseDate(value) {
    const text = ''.concat(value);
    const fields = ISO.exec(text);
    if (fields !== null) return parseIso(fields);
    if (!/\d/.test(text)) return NaN;
    const date = new NativeDate(parseNatively(text));
    const isOwnText = [date.toUTCString(), date.toString(), date.toDateString()].includes(text);
    return isOwnText && date.getFullYear() >= 1000 ? date.getTime() : unknownFormat(text);
  }

  function timeOf(value) {
    if (typeof value === 'string') return parseDate(value);
    if (Object(value) !== value || value instanceof NativeDate) return value;
    // The method of dates converts any object in the ordinary way.
    const primitive = value[Symbol.toPrimitive]?.('default') ?? apply(prototype[Symbol.toPrimitive], value, ['number']);
    return typeof primitive === 'string' ? parseDate(primitive) : +primitive;
  }

  const noClock = () => deny('an application has no clock: use the time that a call receives, as in new Date(time)');
  Date.now = noClock;
  Date.parse = parseDate;
  globalThis.Date = prototype.constructor = new Proxy(Date, {
    __proto__: null,
    apply: noClock,
    construct(target, values, newTarget) {
      if (values.length === 0) noClock();
      if (values.length === 1) values[0] = timeOf(values[0]);
      return construct(target, values, newTarget);
    },
  });
  for (const name of ['toString', 'toTimeString']) {
    const format = unbind(prototype[name]);
    prototype[name] = function () {
      const text = format(this);
      return text === 'Invalid Date' ? text : text + ' (Coordinated Universal Time)';
    };
  }
}`;
