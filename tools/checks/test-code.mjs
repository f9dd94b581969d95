import { readFileSync } from 'node:fs';
import { basename, join, posix } from 'node:path';

/** @import { Workspace } from './types' */

/** A string that begins like a relative path, such as the argument of an import. */
const RELATIVE_PATH = /['"](\.\.?\/[^'"\n]+)['"]/g;
const ENDINGS = ['', '.ts', '.tsx', '/index.ts'];
const COMMENT_LINE = /^\s*(\/\/|\/\*\*|\* ).*$/gm;
/** A page's name that the code computes, such as `${name}.md`, or a filter for all pages. */
const COMPUTED_PAGE = /['"`}*\\]\.md\b/;

/** The code of an end-to-end check: its first file, and all files that it imports by relative paths. */
export class TestCode {
  /** @type {Set<string>} */
  #files;
  #text = '';
  #computesPageNames;

  /** @param {string} first @param {Workspace} workspace */
  constructor(first, { root, hashes }) {
    this.#files = new Set([first]);
    for (const file of this.#files) {
      const text = readFileSync(join(root, file), 'utf8').replace(COMMENT_LINE, '');
      this.#text += text;
      for (const [, path = ''] of text.matchAll(RELATIVE_PATH)) {
        const found = ENDINGS.map((ending) => posix.join(file, '..', path + ending)).find((each) => hashes.has(each));
        if (found !== undefined) this.#files.add(found);
      }
    }
    this.#computesPageNames = COMPUTED_PAGE.test(this.#text);
  }

  /** @param {string} file */
  imports(file) {
    return this.#files.has(file);
  }

  /** Returns true if the code contains the path of a file or directory. @param {string} path */
  names(path) {
    return this.#text.includes(path.replace(/\/$/, ''));
  }

  /** Returns true if the code may read the page: it contains the file's name, or computes such names. */
  mayRead(/** @type {string} */ page) {
    return this.names(basename(page)) || (this.#computesPageNames && page.endsWith('.md'));
  }
}
