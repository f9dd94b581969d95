import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '@concordat/files';
import { PROTECTION_LEVELS } from '@concordat/guards';
import { errorMessage } from '@concordat/protocol';
import { z } from 'zod';

const shape = z.strictObject({ level: z.enum(PROTECTION_LEVELS), at: z.int() });
/** A protection level, with the timestamp `at` of the operator's note that set it (Spec §12.2). */
export type ChosenLevel = Readonly<z.output<typeof shape>>;

const progressShape = z.object({ swarm_id: z.string(), epoch: z.int(), revision: z.int() });
/** The newest epoch that the orchestrator has seen, and the revision of the last approved override that it executed. */
export type Progress = Readonly<z.output<typeof progressShape>>;

/** Stores the protection level that operators set, and the orchestrator's progress, so that both survive restarts. */
export class SavedState {
  /**
   * Creates the directory, and throws the file system's error if that fails. `onDamaged` is called if the state file
   * exists but cannot be read.
   */
  constructor(
    private readonly folder: string,
    private readonly onDamaged: (reason: string) => void,
  ) {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  }

  /**
   * Returns the saved level, or undefined if the file is missing or damaged. In that case the PROTECTION_LEVEL setting
   * applies.
   */
  read(): ChosenLevel | undefined {
    return this.readFile('protection.json', shape);
  }

  /** Writes the level durably. Throws the file system's error on failure. */
  write(chosen: ChosenLevel): void {
    this.writeFile('protection.json', chosen);
  }

  /** Ignores the progress in another swarm, such as a predecessor, whose epochs this swarm may never reach. */
  readProgress(swarmId: string): Progress {
    const saved = this.readFile('progress.json', progressShape);
    return saved?.swarm_id === swarmId ? saved : { swarm_id: swarmId, epoch: 0, revision: 0 };
  }

  /** Writes the progress durably. Throws the file system's error on failure. */
  writeProgress(progress: Progress): void {
    this.writeFile('progress.json', progress);
  }

  private readFile<T>(name: string, schema: z.ZodType<T>): T | undefined {
    const file = join(this.folder, name);
    if (!existsSync(file)) return undefined;
    try {
      return schema.parse(JSON.parse(readFileSync(file, 'utf8')));
    } catch (error) {
      this.onDamaged(`${file}: ${errorMessage(error)}`);
      return undefined;
    }
  }

  private writeFile(name: string, value: object): void {
    const file = join(this.folder, name);
    replaceFile(file, `${JSON.stringify(value)}\n`, { temporary: `${file}.tmp` });
  }
}
