import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../installed/empty-folder';

/** Returns a function that finds the first code block in a section of a page. It throws if there is none. */
export function guideAt(path: string): (heading: string, language?: string) => string {
  const page = readFileSync(join(ROOT, path), 'utf8');
  return (heading, language = 'bash') => {
    const section = page.split(`# ${heading}\n`)[1]?.split('\n##')[0] ?? '';
    const block = section.split(`\`\`\`${language}\n`)[1]?.split('\n```')[0];
    if (block === undefined) throw new Error(`${path} has no ${language} block under "${heading}"`);
    return block;
  };
}
