import { type ApiVerb } from '@concordat/api';
import { type Digest, type Genesis } from '@concordat/protocol';
import { type LocalControl } from './local-control';
import { type PageFiles } from './page-files';

/** Asks the swarm and its guards. Rejects when nobody answers, and with an ApiError for what is refused. */
export type PageAsk = (
  verb: ApiVerb,
  question?: object,
  options?: { readonly node?: string; readonly timeoutMs?: number },
) => Promise<unknown>;

/** What the page is served from. */
export interface PageSource {
  /** Who serves it. */
  readonly nodeId: string;
  readonly genesis: Genesis;
  readonly swarmId: Digest;
  readonly files: PageFiles;
  readonly ask: PageAsk;
  /** Others that serve the same page, as `http://host:port`: it goes on there when this one is gone. */
  readonly elsewhere: readonly string[];
  /** Only in a swarm that `concordat up` runs on this machine. */
  readonly control: LocalControl | undefined;
}

/** Injection token of the PageSource. */
export const PAGE_SOURCE = Symbol('page source');
