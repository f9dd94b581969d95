// Generates the entry files of the client's package. The root and `/verify` re-export one bundle and one declaration
// file, so that their classes and types are identical.

/** @typedef {import('./declarations.mjs').Exported} Exported */

/** @type {(names: string[], from: string) => string} */
export const moduleExports = (names, from) => `export {\n  ${names.join(',\n  ')},\n} from '${from}';\n`;

/** @type {(exported: Exported[], from: string) => string} */
export const typeExports = (exported, from) =>
  moduleExports(
    exported.map(({ name, isValue }) => (isValue ? name : `type ${name}`)),
    from,
  );

/** @type {(names: string[], from: string) => string} */
export function commonJsExports(names, from) {
  const lines = names.map((name) => `exports.${name} = client.${name};\n`);
  return `'use strict';\nconst client = require('${from}');\n${lines.join('')}`;
}
