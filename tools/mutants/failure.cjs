const ACCIDENT = /^(TypeError|ReferenceError|SyntaxError|RangeError: Maximum call stack)/;
/** The timeout of a Jest test or hook, and the deadline of `until`. */
const TIMEOUT = /^(Error: )?((thrown: ")?Exceeded timeout of|timed out after \d+ ms waiting for)/;

/**
 * Classifies the failure of a test. Only `assertion` kills a mutant: an accident shows that the patch is faulty, and a
 * slow machine can cause a timeout.
 *
 * @param {string} message
 * @returns {'assertion' | 'accident' | 'timeout'}
 */
function kindOfFailure(message) {
  if (ACCIDENT.test(message)) return 'accident';
  return TIMEOUT.test(message) ? 'timeout' : 'assertion';
}

module.exports = { kindOfFailure };
