import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@concordat/until';
import type { LocalUp } from '../src/testing/local-up';
import { EmptyFolder, ROOT } from './empty-folder';

/** Returns the first code block in the given language on a page of the documentation. */
export const exampleOf = (page: string, language: string): string =>
  readFileSync(join(ROOT, page), 'utf8').split(`\n\`\`\`${language}\n`)[1]?.split('\n```')[0] ?? '';

/** A running program that calls a function which requires approval. */
interface Program {
  readonly child: ChildProcess;
  /** Resolves with the program's output when it exits. */
  readonly ended: Promise<string>;
  /** Waits until the program asks for a vote, and returns the ticket's id. */
  readonly ticket: () => Promise<string>;
}

/** A user's directory with the installed command and client, in which `concordat up` runs. */
export class ApprovalProject {
  private readonly children: ChildProcess[] = [];

  private constructor(
    readonly folder: EmptyFolder,
    private readonly up: LocalUp,
  ) {}

  static async create(env: NodeJS.ProcessEnv = {}): Promise<ApprovalProject> {
    const folder = await EmptyFolder.withPackages();
    Object.assign(folder.env, env);
    return ApprovalProject.startIn(folder);
  }

  /** Runs `concordat up` with these arguments in a directory that has the packages. */
  static async startIn(folder: EmptyFolder, ...args: readonly string[]): Promise<ApprovalProject> {
    Object.assign(folder.env, { CONCORDAT_URL: '', XDG_CONFIG_HOME: folder.file('.config') });
    return new ApprovalProject(folder, await folder.up('--no-guards', ...args));
  }

  start(command: string, file: string): Program {
    const child = spawn(command, [file], { cwd: this.folder.path, env: this.folder.env });
    this.children.push(child);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += String(chunk)));
    const ended = once(child, 'close').then(() => output);
    const ticket = () =>
      until('the vote command is printed', () => /concordat ticket vote (\d+) approve/.exec(output)?.[1]);
    return { child, ended, ticket };
  }

  /** Runs `concordat ticket`. */
  ticket(...args: readonly string[]): Promise<string> {
    return this.folder.run('concordat', 'ticket', ...args, '--timeout', '50s');
  }

  /** Checks that an example waits for one approval across a restart, and returns its stored result on a later run. */
  async expectOnePayment(command: string, file: string, source: string, kind: string): Promise<void> {
    writeFileSync(this.folder.file(file), source);
    const killed = this.start(command, file);
    const id = await killed.ticket();
    killed.child.kill('SIGKILL');
    expect(await killed.ended).toContain(`created the policy ${kind}`);
    const restarted = this.start(command, file);
    expect(await restarted.ticket()).toBe(id);
    await this.ticket('vote', id, 'approve');
    expect(await restarted.ended).toContain('paid invoice 17');
    expect(restarted.child.exitCode).toBe(0);
    writeFileSync(this.folder.file(file), source.replace('paid invoice', 'paid twice'));
    expect(await this.start(command, file).ended).toContain('paid invoice 17');
  }

  async remove(): Promise<void> {
    for (const child of this.children) child.kill('SIGKILL');
    await this.up.stop();
    EmptyFolder.removeAll();
  }
}
