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

/** The documented interface of a version, on which programs can depend. It has no hidden or deprecated names. */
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

/** Reads the recorded interface of the newest release. */
export const releasedOffer = (): Offer => JSON.parse(readFileSync(join(FOLDER, 'offer.json'), 'utf8')) as Offer;

/** This version's public interface, compared with that of the newest release. */
export interface CurrentOffer {
  readonly offer: Offer;
  /** The release's settings that this version rejects. */
  readonly refused: readonly string[];
}

/** Extracts this version's public interface from the sources, which takes seconds. */
export const offeredNow = (): CurrentOffer =>
  JSON.parse(
    execFileSync(process.execPath, [join(FOLDER, 'offered.mjs')], { encoding: 'utf8', maxBuffer: 2 ** 26 }),
  ) as CurrentOffer;
