import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Note, NOTES } from './example-notes';

/** One or more code blocks of a page, which form a program. */
export interface Example {
  readonly name: string;
  readonly isPython: boolean;
  readonly commands: string | undefined;
  /** The blocks of the page that are files, by their names. */
  readonly files: Readonly<Record<string, string>>;
  code: string;
}

/** The JavaScript, TypeScript and Python of a release's documentation. */
export interface Examples {
  readonly programs: Example[];
  /** Each block that cannot run, with the reason. */
  readonly fragments: string[];
  readonly usedNotes: Set<Note>;
}

const BLOCK = /^ *```(js|javascript|ts|typescript|python)\n([^]*?)^ *```$/gm;
const CLIENT_IMPORT = /^(import .* from '(@concordat\/client|\.\/concordat-verifier)|from concordat_client)/m;
const READMES = ['README.md', 'libs/sdk/client/README.md', 'clients/python/README.md'];

/** A block that imports the client begins a program. Any other block continues the last program of its language. */
function addPage(examples: Examples, page: string, text: string): void {
  const files: Record<string, string> = {};
  const programs: Example[] = [];
  for (const { 1: language, 2: block = '', index } of text.matchAll(BLOCK)) {
    const name = `${page}:${text.slice(0, index).split('\n').length}`;
    const note = NOTES.find((each) => each.page === page && block.includes(each.contains ?? ''));
    if (note !== undefined) examples.usedNotes.add(note);
    const code = `${note?.before ?? ''}\n${block}`;
    const isPython = language === 'python';
    const previous = programs.findLast((program) => program.isPython === isPython);
    if (note?.fragment !== undefined) examples.fragments.push(`${name}: ${note.fragment}`);
    else if (note?.file !== undefined) files[note.file] = block;
    else if (previous !== undefined && !CLIENT_IMPORT.test(code)) previous.code += code;
    else programs.push({ name, isPython, commands: note?.commands, files, code });
  }
  examples.programs.push(...programs);
}

/** Reads the examples from the READMEs and `docs` of a checkout. */
export function examplesOf(root: string): Examples {
  const examples: Examples = { programs: [], fragments: [], usedNotes: new Set() };
  const docs = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' }).map((path) => `docs/${path}`);
  for (const page of [...READMES, ...docs.filter((path) => path.endsWith('.md')).sort()])
    addPage(examples, page, readFileSync(join(root, page), 'utf8'));
  return examples;
}
