import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { createProjectGraphAsync, hashArray } from '@nx/devkit';
import { listedFiles } from './git.mjs';
import { MUTANT_TABLE } from './inputs.mjs';

/** @import { ProjectGraph } from '@nx/devkit' */
/** @import { Project, Workspace } from './types' */

/** @param {ProjectGraph} graph @param {string} name */
function closureOf({ nodes, dependencies }, name) {
  const names = new Set([name]);
  for (const each of names) for (const { target } of dependencies[each] ?? []) if (target in nodes) names.add(target);
  return [...names];
}

/** @param {ProjectGraph} graph @returns {Project[]} */
const projectsOf = (graph) =>
  Object.values(graph.nodes).map(({ name, data }) => ({
    name,
    root: data.root,
    tags: data.tags ?? [],
    closure: closureOf(graph, name),
    readByTests: (data.namedInputs?.['readByTests'] ?? [])
      .filter((input) => typeof input === 'string')
      .map((pattern) => pattern.replace('{workspaceRoot}/', '').replace(/\*.*/, '')),
  }));

/** @param {string} root @returns {Promise<Map<string, string>>} */
async function tableFilesOf(root) {
  /** @type {Map<string, string>} */
  const files = new Map();
  for (const name of readdirSync(join(root, MUTANT_TABLE)).filter((each) => each !== 'index.mjs')) {
    const exported = Object.values(await import(pathToFileURL(join(root, MUTANT_TABLE, name)).href));
    for (const each of exported.flat()) if (each?.killers !== undefined) files.set(each.name, MUTANT_TABLE + name);
  }
  return files;
}

/**
 * Hashes a file's content and whether it is executable. Nx's own map of hashes would miss the latter, and a second edit
 * within one second.
 *
 * @param {string} path
 */
export const hashOf = (path) => hashArray([String(statSync(path).mode & 0o100), readFileSync(path, 'base64')]);

/**
 * Reads the project graph and the hashes of all files, including uncommitted ones. Nx finds the workspace from the
 * working directory.
 *
 * @param {string} root @returns {Promise<Workspace>}
 */
export async function readWorkspace(root) {
  const readAtMs = Date.now();
  const graph = await createProjectGraphAsync({ exitOnError: true });
  const files = listedFiles(root).filter((file) => statSync(join(root, file), { throwIfNoEntry: false })?.isFile());
  return {
    root,
    readAtMs,
    projects: projectsOf(graph),
    hashes: new Map(files.map((file) => [file, hashOf(join(root, file))])),
    tableFiles: await tableFilesOf(root),
  };
}
