import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { until } from '@concordat/until';
import { EmptyFolder } from '../installed/empty-folder';

/** Each program increments the key that has its language's name. */
export const LANGUAGES = ['typescript', 'python'] as const;
export type Language = (typeof LANGUAGES)[number];

/** Returns a directory in which the programs import the client packages of the checkout at `root`. */
export function programsWith(root: string): EmptyFolder {
  const folder = new EmptyFolder();
  const client = folder.file('node_modules/@concordat/client');
  mkdirSync(client, { recursive: true });
  writeFileSync(join(client, 'package.json'), JSON.stringify({ exports: './index.mjs' }));
  writeFileSync(
    join(client, 'index.mjs'),
    `export * from "${pathToFileURL(join(root, 'dist/client/index.mjs')).href}";`,
  );
  cpSync(join(root, 'clients/python/concordat_client'), folder.file('concordat_client'), { recursive: true });
  cpSync(join(__dirname, 'programs'), folder.path, { recursive: true });
  return folder;
}

/** A running program that uses the token in the directory `grant`. Any unexpected error ends it. */
export class TokenAgent {
  /** What the program has printed for each round. */
  readonly rounds: unknown[] = [];
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly closed: Promise<unknown>;
  private errors = '';

  constructor(
    readonly language: Language,
    programs: EmptyFolder,
    grant: string,
  ) {
    const options = { cwd: grant, env: { ...programs.env, SSL_CERT_FILE: join(grant, 'ca.pem') } };
    this.child =
      language === 'python'
        ? spawn('python3', [programs.file('token-agent.py')], options)
        : spawn(process.execPath, [programs.file('token-agent.mjs')], options);
    this.closed = once(this.child, 'close');
    createInterface(this.child.stdout).on('line', (line) => this.rounds.push(JSON.parse(line)));
    this.child.stderr.setEncoding('utf8').on('data', (text: string) => (this.errors += text));
  }

  /** Waits until the program has run a whole new round, or has failed. */
  async progress(): Promise<void> {
    const wanted = this.rounds.length + 2;
    await until(
      `a round of the ${this.language} program`,
      () => this.rounds.length >= wanted || this.child.exitCode !== null,
    );
  }

  /** Ends the program after its current round. Rejects with its error output if it has failed. */
  async stop(): Promise<void> {
    this.child.stdin.destroy();
    await this.closed;
    if (this.child.exitCode !== 0) throw new Error(`the ${this.language} program failed: ${this.errors.slice(-3000)}`);
  }
}
