import { join } from 'node:path';
import { type Digest, type Genesis } from '@concordat/protocol';
import { z } from 'zod';
import { SettingsError } from '../settings';
import { LocalControl } from './local-control';
import { readPageFiles } from './page-files';
import { type PageAsk, type PageSource } from './page-source';

const URLS_MAX = 100;

function baseUrls(text: string, context: z.RefinementCtx): readonly string[] {
  const found = text.split(',').flatMap((part) => {
    const url = URL.canParse(part) ? new URL(part) : undefined;
    return url !== undefined && /^https?:$/.test(url.protocol) ? [url.origin + url.pathname.replace(/\/+$/, '')] : [];
  });
  if (text === '' || (found.length === text.split(',').length && found.length <= URLS_MAX)) return found;
  context.addIssue({ code: 'custom', message: `must be at most ${URLS_MAX} addresses such as http://10.0.0.2:8002` });
  return z.NEVER;
}

/** The settings of a process that serves the live page. */
export const PAGE_SETTINGS = {
  /** Comma-separated URLs of other servers of the live page, members first, such as `http://10.0.0.2:8002`. A URL may have a path. */
  PAGE_URLS: z.string().transform(baseUrls),
  /** Control socket of `concordat up`, which enables the buttons of the live page. Only for local swarms. */
  LOCAL_CONTROL: z.string(),
};

/** The defaults of PAGE_SETTINGS, as strings. */
export const PAGE_DEFAULTS = { PAGE_URLS: '', LOCAL_CONTROL: '' };

/** The process that serves the live page. */
export interface PageServer {
  readonly settings: { readonly PAGE_URLS: readonly string[]; readonly LOCAL_CONTROL: string };
  readonly nodeId: string;
  readonly genesis: Genesis;
  readonly swarmId: Digest;
  readonly ask: PageAsk;
  /** The directory of the app's bundle. The live page's files are in a sibling directory. */
  readonly bundleFolder: string;
}

/** Creates the PageSource. Throws a SettingsError if LOCAL_CONTROL is set for a swarm that is not local. */
export function pageSource({ settings, bundleFolder, ...server }: PageServer): PageSource {
  const { PAGE_URLS: elsewhere, LOCAL_CONTROL: path } = settings;
  if (path !== '' && server.genesis.local !== true)
    throw new SettingsError([
      { key: 'LOCAL_CONTROL', message: 'is allowed only for a swarm whose genesis sets `local`' },
    ]);
  const control = path === '' ? undefined : new LocalControl(path);
  return { ...server, elsewhere, control, files: readPageFiles(join(bundleFolder, '..', 'dashboard')) };
}
