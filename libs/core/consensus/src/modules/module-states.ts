import type { Version } from '@concordat/page-tree';
import { invariant, LayoutError, type Category, type Reader, type Writer } from '@concordat/protocol';
import { readSharedRoot } from '../state-layout';
import type { Module, ModuleContext, ModulePages, StateMachine } from './module';

/** A module with this member's copy of its state. */
export interface RunningModule {
  readonly module: Module;
  readonly machine: StateMachine;
}

/**
 * The state machines of all modules of one ledger. In the encoded state, the module with pages directly follows the
 * header, so that its root can be read without any module. The other modules end the state, in list order (Spec §9.7).
 */
export class ModuleStates {
  private readonly all: readonly RunningModule[];
  private readonly paged: RunningModule | undefined;
  private readonly unpaged: readonly RunningModule[];
  private readonly byCategory = new Map<Category, RunningModule>();

  /** Creates every module's initial state. Throws an InvariantError if the modules cannot run together. */
  constructor(modules: readonly Module[], context: ModuleContext) {
    this.all = modules.map((module) => ({ module, machine: module.create(context) }));
    const names = new Set(modules.map(({ name }) => name));
    invariant(names.size === modules.length, `the names of the modules must be unique: ${namesOf(this.all)}`);
    const paged = this.all.filter(({ machine }) => machine.pages !== undefined);
    invariant(paged.length <= 1, `at most one module may have pages, but these do: ${namesOf(paged)}`);
    this.paged = paged[0];
    this.unpaged = this.all.filter((running) => running !== this.paged);
    for (const running of this.all) for (const category of running.module.categories) this.claim(category, running);
  }

  /** Returns the module that executes the requests of a category, if any. */
  claimantOf(category: Category): RunningModule | undefined {
    return this.byCategory.get(category);
  }

  /** Returns a module's view. Throws an InvariantError if the module is not in the list. */
  viewOf<View>(module: Module<View>): View {
    const running = this.all.find((each) => each.module === module);
    invariant(running !== undefined, `this member does not run the module ${module.name}`);
    return running.machine.view() as View;
  }

  pages(): ModulePages | undefined {
    return this.paged?.machine.pages?.();
  }

  endBatch(): void {
    for (const { machine } of this.all) machine.endBatch?.();
  }

  /** Returns the ids of the clients that any module retains. */
  retainedClients(): ReadonlySet<string> {
    return new Set(this.all.flatMap(({ machine }) => [...(machine.retainedClients?.() ?? [])]));
  }

  /** The state machine that decides which signers are accepted, if there is one. */
  get accessControl(): StateMachine | undefined {
    return this.all.find(({ machine }) => machine.permits !== undefined)?.machine;
  }

  beginEpoch(context: ModuleContext): void {
    for (const { machine } of this.all) machine.beginEpoch(context);
  }

  /** Appends the root of `pages`, followed by the state of the module that returned them. */
  encodePaged(writer: Writer, { version, revision }: ModulePages): void {
    writer.digest(version.digest).u64(revision);
    this.paged?.machine.encode(writer);
  }

  encodeUnpaged(writer: Writer): void {
    for (const { machine } of this.unpaged) machine.encode(writer);
  }

  /** Reads the output of `encodePaged`. Throws a LayoutError if it is malformed or refers to another tree. */
  restorePaged(reader: Reader, version: Version | undefined): void {
    if (this.paged === undefined) throw this.mismatch('the state has pages, but no module uses pages');
    const { pages, revision } = readSharedRoot(reader);
    if (version?.digest !== pages) throw new LayoutError(`the state pages for revision ${revision} are missing`);
    this.restore(this.paged, reader, { version, revision });
  }

  /** Reads the output of `encodeUnpaged`, which must end the state. Throws a LayoutError if it is malformed. */
  restoreUnpaged(reader: Reader): void {
    for (const running of this.unpaged) this.restore(running, reader, undefined);
    if (reader.left > 0) throw this.mismatch(`${reader.left} unexpected bytes follow the state of the last module`);
  }

  private claim(category: Category, running: RunningModule): void {
    const { name } = running.module;
    invariant(category !== 'system', `the module ${name} claims the category system, which belongs to the engine`);
    const other = this.byCategory.get(category)?.module.name;
    invariant(other === undefined, `the modules ${String(other)} and ${name} both claim the category ${category}`);
    this.byCategory.set(category, running);
  }

  private restore({ module, machine }: RunningModule, reader: Reader, pages: ModulePages | undefined): void {
    try {
      machine.restore(reader, pages);
    } catch (error) {
      if (!(error instanceof LayoutError)) throw error;
      throw this.mismatch(`the module ${module.name} cannot read its state: ${error.message}`);
    }
  }

  private mismatch(problem: string): LayoutError {
    return new LayoutError(
      `${problem}. Check that the state was written with the modules that this member runs: ${namesOf(this.all)}`,
    );
  }
}

const namesOf = (modules: readonly RunningModule[]): string =>
  modules.map(({ module }) => module.name).join(', ') || 'none';
