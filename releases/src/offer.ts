import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const FOLDER = join(__dirname, '..');

/** A parameter, or a field of a request or response. */
export interface Field {
  /** JSON Schema type names, joined by ` | `. */
  readonly type: string;
  readonly required?: boolean;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
}
/** Fields by their path. */
export type Fields = Readonly<Record<string, Field>>;

/** One call over HTTP. */
export interface Route {
  readonly parameters: Fields;
  readonly body: Fields;
  /** The fields of successful responses, by HTTP status. */
  readonly answers: Readonly<Record<string, Fields>>;
}

/** One command of the command line. */
export interface CommandOffer {
  readonly arguments: readonly {
    readonly required: boolean;
    readonly variadic: boolean;
    readonly choices?: readonly string[];
  }[];
  readonly options: Readonly<
    Record<
      string,
      {
        readonly value: 'none' | 'optional' | 'required';
        readonly mandatory?: boolean;
        readonly choices?: readonly string[];
      }
    >
  >;
}

type ByService<T> = Readonly<Record<string, T>>;

/** The public interface of a version: everything that other programs can depend on. */
export interface Offer {
  readonly http: ByService<Readonly<Record<string, Route>>>;
  readonly nats: ByService<readonly string[]>;
  readonly commands: Readonly<Record<string, CommandOffer>>;
  readonly client: { readonly exports: readonly string[]; readonly methods: readonly string[] };
  /** The type and labels of each metric. */
  readonly metrics: ByService<Readonly<Record<string, readonly string[]>>>;
  /** Sample values that each setting accepts. */
  readonly settings: ByService<Readonly<Record<string, readonly string[]>>>;
  readonly profiles: readonly string[];
  /** The error codes of the command, the clients, the MCP server and the API. */
  readonly errors: readonly string[];
}

const fileOf = (release: string): string => join(FOLDER, release, 'offer.json');

/** Returns the names of all releases, oldest first. */
export const releases = (): string[] =>
  (JSON.parse(readFileSync(join(FOLDER, 'releases.json'), 'utf8')) as { readonly name: string }[]).map(
    ({ name }) => name,
  );

/** Reads the recorded description of a release's public interface. */
export const offerOf = (release: string): Offer => JSON.parse(readFileSync(fileOf(release), 'utf8')) as Offer;

/** This version's public interface, compared with that of earlier releases. */
export interface CurrentOffer {
  readonly offer: Offer;
  /** For each release, in the order of `releases()`, its settings that this version rejects. */
  readonly refused: readonly (readonly string[])[];
}

/** Extracts this version's public interface from the sources, which takes seconds. */
export const offeredNow = (): CurrentOffer =>
  JSON.parse(
    execFileSync(process.execPath, [join(FOLDER, 'offered.mjs'), ...releases().map(fileOf)], {
      encoding: 'utf8',
      maxBuffer: 2 ** 26,
    }),
  ) as CurrentOffer;
