import { ENTRY_POINTS, MESSAGE_FIELDS, SAVED_BUILT_INS } from '../prelude';
import { CONSOLE } from './console';
import { DATES } from './dates';
import { ENCODINGS } from './encodings';
import { ENVIRONMENT } from './environment';
import { STORE } from './store';
import { STRUCTURED_CLONE } from './structured-clone';

/**
 * The prelude of version 2, for which the rules of `PRELUDE` apply too. Only the added globals use methods and iterators:
 * an application that replaces those misleads nobody else.
 */
export const PRELUDE_2 = String.raw`'use strict';
(host) => {
${SAVED_BUILT_INS}
${MESSAGE_FIELDS}
  const { assign, defineProperty, hasOwn, prototype: objectPrototype } = Object;
  const { Error, globalThis: global, Array: { prototype: arrayPrototype } } = globalThis;
  const typeOf = (value) => slice(tagOf(value), 8, -1);
  const define = (target, name, value, enumerable = false) =>
    defineProperty(target, name, { __proto__: null, value, enumerable, writable: true, configurable: true });
  const domError = (name, code, message) => assign(new Error(message), { name, code });

  // While a module loads, a library can catch a refusal to detect a feature. In a call, it could return a wrong value.
  let isLoaded = false;
  const deny = (message) => isLoaded ? host('unsupported' + field(message)) : refuse(message);
  const unsupported = (feature, advice) => deny('the sandbox does not support ' + feature + ': ' + advice);
${[ENVIRONMENT, DATES, ENCODINGS, STRUCTURED_CLONE, CONSOLE, STORE, ENTRY_POINTS].join('\n')}

  function loadAndSeal(exported) {
    const message = load(exported);
    if (!('Intl' in global)) define(global, 'Intl', intl);
    isLoaded = true;
    return message;
  }

  // The stack of an error begins in the constructors of its classes, which the host skips.
  function classesOf(error) {
    let names = '';
    for (let type = getPrototypeOf(error); type !== null; type = getPrototypeOf(type)) names += ' ' + type.constructor?.name;
    return names;
  }
  function describe(error) {
    try {
      if (error === null || typeof error !== 'object') return 'threw' + field(String(error));
      const { name, message, stack, code } = error;
      const trace = field(typeof stack === 'string' ? stack : '');
      const summary = typeof message !== 'string' ? field(stringify(error)) + field('')
        : engineErrors[name] === getPrototypeOf(error) ? field(name + ': ' + message) + trace
        : field(message || name) + field('');
      const codeField = typeof code === 'string' ? field(code) : '\n' + (isSafeInteger(code) ? code : null);
      return 'threw' + summary + trace + field(classesOf(error)) + codeField;
    } catch {
      return 'threw' + field('the application threw a value that has no text');
    }
  }
  const locate = () => 'stack' + field(new Error().stack);

  return [loadAndSeal, run, describe, locate, objectPrototype, arrayPrototype];
}`;
