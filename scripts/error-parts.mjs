import { bundled } from './bundled.mjs';
import { readJson } from './packages/manifest.mjs';

const MEANING = 'Meaning, and what to do';

const table = (head, rows) =>
  [head, head.map(() => '---'), ...rows.map(([code, ...cells]) => [`\`${code}\``, ...cells])]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');

/**
 * Returns the tables of docs/errors.md. The API defines its own codes, so `api` in error-codes.json only adds advice.
 *
 * @returns {Promise<Record<string, string>>}
 */
export async function errorParts() {
  const { api: advice, ...parts } = readJson('libs/sdk/tooling/src/error-codes.json');
  const { ERRORS } = await bundled('libs/platform/api', 'src/errors.ts');
  const ofApi = Object.entries(ERRORS).map(([code, [status, text]]) => [code, status, `${text} ${advice[code] ?? ''}`]);
  const tables = Object.entries(parts).map(([part, codes]) => [part, table(['Code', MEANING], Object.entries(codes))]);
  return { ...Object.fromEntries(tables), api: table(['Code', 'Status', MEANING], ofApi) };
}
