const POLYFILL = 'reflect-metadata';
const WRAPPER = '\0reflect-metadata-first';

/**
 * Loads `reflect-metadata` before the decorators that need it. Rolldown runs an imported CommonJS module only just before
 * its importer's own code, so Nest's classes would be decorated first. An ES module in between keeps the import order.
 *
 * @type {import('rolldown').Plugin}
 */
export const POLYFILL_FIRST = {
  name: 'polyfill-first',
  resolveId: {
    filter: { id: new RegExp(`^${POLYFILL}$`) },
    handler: (_, importer, { kind }) => (kind === 'import-statement' && importer !== WRAPPER ? WRAPPER : null),
  },
  load: { filter: { id: new RegExp(`^${WRAPPER}$`) }, handler: () => `import '${POLYFILL}';` },
};
