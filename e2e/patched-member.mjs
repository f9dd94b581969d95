import { rolldown } from 'rolldown';
import { PROJECTS } from '../rolldown.config.mjs';

/**
 * Builds consensus-node with one replacement in one source file into dist/apps/consensus-node-<name>.
 *
 * @param {string} name @param {string} file @param {RegExp} pattern @param {(found: string) => string} replace
 */
export async function buildPatchedMember(name, file, pattern, replace) {
  const plugin = {
    name,
    /** @param {string} code @param {string} id */
    transform(code, id) {
      if (!id.endsWith(`/${file}`)) return null;
      if (!pattern.test(code)) throw new Error(`${id} does not contain ${String(pattern)}`);
      return { code: code.replace(pattern, replace), map: null };
    },
  };
  for (const { output, ...input } of PROJECTS['consensus-node']) {
    const bundle = await rolldown({ ...input, plugins: [plugin] });
    await bundle.write({ ...output, dir: `${output.dir}-${name}` });
    await bundle.close();
  }
}
