/** Fixed limits of applications, which are part of the protocol (Spec §19.5). */
export const APP_BOUNDS = {
  applications: 32,
  /** The maximum size of the code in version 1 of the sandbox, and in version 2. */
  codeBytes: 128 * 1024,
  largeCodeBytes: 288 * 1024,
  /** The maximum number of calls that a module exports, and of queries. */
  functions: 64,
  /** The maximum number of listed callers, and of listed readers. */
  clients: 1000,
  /** The maximum size as JSON of an input, an output or a stored value. */
  jsonBytes: 64 * 1024,
  keyBytes: 400,
  /** The maximum number of store operations in one call. Each listed entry counts as one more. */
  storeOperations: 4096,
  readBytes: 1024 * 1024,
  writtenKeys: 1000,
  writtenBytes: 256 * 1024,
  /** Each `list` of a call counts the keys that the call has written so far against this limit. */
  listedWrites: 50_000,
  /** The number of WebAssembly instructions that count as one tree step towards the work limits. */
  instructionsPerStep: 250,
  defaultQuotaBytes: 16 * 1024 * 1024,
} as const;

/** The limits of one page of a restore (Spec §19.9). Such a page fits into a batch of 32 KiB. */
export const RESTORE_PAGE = { bytes: 24 * 1024, lines: 1000 } as const;

export const APP_NAME = /^[a-z][a-z0-9_-]{0,63}$/;
export const FUNCTION_NAME = /^[A-Za-z_]\w{0,63}$/;
export const APP_KEYS = '~app/';

/** Returns the prefix of the keys that hold an application's data. */
export const appPrefix = (app: string): string => `${APP_KEYS}${app}/`;

/** A list of client ids, or every caller that the swarm accepts. */
export type AppClients = 'anybody' | readonly string[];

/** A version of the sandbox, which determines an application's globals and limits (Spec §19.4). */
export type SandboxVersion = 1 | 2;

/** Creates an application, or replaces its code and terms. Its data stays. */
export interface DeployApp {
  readonly op: 'deploy_app';
  readonly app: string;
  /** The text of one ES module. */
  readonly code: string;
  readonly callers: AppClients;
  /** Default: none. */
  readonly readers?: AppClients;
  /** Default: 16 MiB. */
  readonly quota_bytes?: number;
  /** Lets one operator pause the application alone. Default: false. */
  readonly lone_pause?: boolean;
  /** Default: the application's present version, or 2 for a new application. */
  readonly sandbox?: SandboxVersion;
}

/** Deploys the previous version again, if it has this number and hash. The terms and the data stay. */
export interface RollbackApp {
  readonly op: 'rollback_app';
  readonly app: string;
  readonly version: number;
  readonly sha256: string;
}

/** Stops an application until pages have replaced its data. */
export interface RestoreApp {
  readonly op: 'restore_app';
  readonly app: string;
  /** The digest of the first page. */
  readonly digest: string;
  readonly keys: number;
  /** The stored size of the keys. */
  readonly bytes: number;
}

/** A part of the data of a restore (Spec §19.9). */
export interface RestorePage {
  readonly text: string;
  /** The digest of the next page. Absent in the last page. */
  readonly next?: string;
}

/** The operations with which operators undo a bad deployment. */
export type AppRepair =
  | RollbackApp
  | RestoreApp
  | { readonly op: 'pause_app'; readonly app: string }
  | { readonly op: 'resume_app'; readonly app: string };

/** The function of an application that a request runs. */
interface AppInvocation {
  readonly app: string;
  readonly function: string;
  /** JSON text. Default: `{}`. */
  readonly input?: string;
}

/** Runs a function that may write. */
export interface CallApp extends AppInvocation {
  readonly op: 'call_app';
  /** From protocol 5 on: a repeat with the same key returns the first result (Spec §19.6). */
  readonly idempotency_key?: string;
}

/** The operations on applications (Spec §19.2). */
export type AppOperation =
  | DeployApp
  | AppRepair
  | ({ readonly op: 'restore_app_page'; readonly app: string } & RestorePage)
  | { readonly op: 'remove_app'; readonly app: string }
  | CallApp
  | ({ readonly op: 'query_app' } & AppInvocation)
  | { readonly op: 'get_app'; readonly app: string; readonly previous?: boolean }
  | { readonly op: 'list_apps' };

/** A deployed application, as a list shows it. */
export interface AppSummary {
  /** The application's name. */
  readonly name: string;
  /**
   * A `paused` application runs only queries. A `restoring` or `removed` one runs nothing, and the latter is listed until
   * later writes have deleted all of its keys.
   */
  readonly status: 'active' | 'paused' | 'restoring' | 'removed';
  /** The number of deployments under this name, starting at 1. */
  readonly version: number;
  /** The SHA-256 hash of the code, in hexadecimal. */
  readonly sha256: string;
  /** The version of the sandbox. Absent for version 1. */
  readonly sandbox?: SandboxVersion;
  /** The maximum stored size of the data. */
  readonly quota_bytes: number;
  /** The stored size of the data. */
  readonly used_bytes: number;
}

/** A deployed application with its code and permissions. */
export interface AppDetails extends AppSummary {
  /** The revision of the first deployment. */
  readonly created: number;
  /** The size of the results that are stored for idempotency keys, and its limit. Absent if there are none. */
  readonly idempotency?: { readonly used_bytes: number; readonly quota_bytes: number };
  /** The text of the module. */
  readonly code: string;
  /** The names of the exported calls. */
  readonly calls: readonly string[];
  /** The names of the exported queries. */
  readonly queries: readonly string[];
  /** The clients that may run calls and queries. */
  readonly callers: AppClients;
  /** The restricted clients that may run queries, and read and watch the data. Other clients always may. */
  readonly readers: AppClients;
  /** Present if one operator may pause the application alone. */
  readonly lone_pause?: true;
  /** The version to which a rollback returns. */
  readonly previous?: { readonly version: number; readonly sha256: string };
  /** Present during a pause. `by` is an operator's client id, or `operators` for a change. */
  readonly pause?: { readonly by: string; readonly revision: number };
  /** The latest restore. Restricted clients do not see `digest` and `next`. */
  readonly restore?: {
    /** The digest that the operators approved. */
    readonly digest?: string;
    /** The digest of the first missing page, or null if the restore is complete. */
    readonly next?: string | null;
    /** True while the keys are a mixture of old and restored data. */
    readonly partial: boolean;
    /** The revision of the latest step. */
    readonly revision: number;
  };
}

/** The result fields of each operation on applications. `output` is JSON text. */
export interface AppOutcomes {
  deploy_app: { readonly app: AppSummary };
  rollback_app: { readonly app: AppSummary };
  pause_app: { readonly app: AppSummary };
  resume_app: { readonly app: AppSummary };
  restore_app: { readonly app: AppSummary };
  /** `next` is the digest of the page to send next, which can be the same page. It is null at the end. */
  restore_app_page: { readonly next: string | null };
  /** `more` is true if later writes must delete the remaining keys. */
  remove_app: { readonly more: boolean };
  call_app: { readonly output: string };
  query_app: { readonly output: string };
  get_app: { readonly app: AppDetails };
  list_apps: { readonly apps: readonly AppSummary[] };
}
