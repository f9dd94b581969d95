// Generates the entry files of the client's package. The root and `/verify` re-export one bundle and one declaration
// file, so that their classes and types are identical.

/** @typedef {import('./declarations.mjs').Exported} Exported */

const namesOf = (exported) => exported.map(({ name }) => name);
const valuesOf = (exported) => exported.filter(({ kind }) => kind !== 'type');
const reExport = (names, from) => `export {\n  ${names.join(',\n  ')},\n} from '${from}';\n`;

/** @type {(exported: Exported[], from: string) => string} */
export const moduleExports = (exported, from) => reExport(namesOf(valuesOf(exported)), from);

/** @type {(exported: Exported[], from: string) => string} */
export const typeExports = (exported, from) =>
  reExport(
    exported.map(({ name, kind }) => (kind === 'type' ? `type ${name}` : name)),
    from,
  );

/** @type {(exported: Exported[], from: string) => string} */
export function commonJsExports(exported, from) {
  const lines = valuesOf(exported).map(({ name }) => `exports.${name} = client.${name};\n`);
  return `'use strict';\nconst client = require('${from}');\n${lines.join('')}`;
}

/**
 * Returns the declarations of the package's root, in which every value outside `current.root` is deprecated.
 *
 * @param {Exported[]} exported
 * @param {string} from the file that declares them
 * @param {{ root: Exported[], verifiers: Exported[] }} current
 * @returns {string}
 */
export function rootTypes(exported, from, { root, verifiers }) {
  const old = valuesOf(exported).filter(({ name, isDeprecated }) => !isDeprecated && !namesOf(root).includes(name));
  const aliases = old.map(({ name, kind }) => {
    const advice = namesOf(verifiers).includes(name)
      ? 'Import it from `@concordat/client/verify`.'
      : 'This is an internal helper. It keeps working, but new programs should not use it.';
    const tag = `/** @deprecated ${advice} */`;
    // Editors show the advice only for a declaration, not for a re-export. A class is re-exported anyway, so that
    // TypeScript can name the type of its instances.
    if (kind === 'class') return reExport([`${tag}\n  ${name}`], from);
    return `${tag}\nexport declare const ${name}: typeof declared.${name};\n`;
  });
  const others = exported.filter((each) => !old.includes(each));
  return [`import type * as declared from '${from}';\n`, typeExports(others, from), ...aliases].join('\n');
}
