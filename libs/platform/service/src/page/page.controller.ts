import { ApiError } from '@concordat/api';
import { Controller, Get, Headers, Inject, Param, Res } from '@nestjs/common';
import { type HttpReply } from '../api/handlers';
import { INDEX } from './page-files';
import { PAGE_SOURCE, type PageSource } from './page-source';

/**
 * The routes of the live page's static files. They are public, because they contain no swarm data and a browser loads
 * them before the user can enter a token.
 */
export const PAGE_FILE_ROUTES: readonly string[] = ['/', '/page/:name'];

/**
 * Returns the Content Security Policy: no inline resources, and requests only to this server. The exception is images
 * from the other servers of the live page, with which the page tests whether they respond.
 */
const policyFor = (elsewhere: readonly string[]): string =>
  [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    ['img-src', "'self'", ...new Set(elsewhere.map((url) => new URL(url).origin))].join(' '),
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ');

export type RequestHeaders = Readonly<Record<string, unknown>>;

/** Sets the headers for one file of a page, and returns the body. Throws an ApiError if there is no such file. */
export function sendPageFile(
  page: Pick<PageSource, 'files' | 'elsewhere'> & { readonly title: string },
  name: string,
  headers: RequestHeaders,
  reply: HttpReply,
): Buffer | undefined {
  const found = page.files.get(name);
  if (found === undefined)
    throw new ApiError(404, 'NOT_FOUND', `${page.title} has no file ${name}: check that the page was built`);
  reply
    .header('etag', found.etag)
    .header('cache-control', 'no-cache')
    .header('vary', 'accept-encoding')
    .header('content-security-policy', policyFor(page.elsewhere))
    .header('x-content-type-options', 'nosniff')
    .header('referrer-policy', 'no-referrer');
  if (headers['if-none-match'] === found.etag) {
    reply.status(304);
    return undefined;
  }
  reply.header('content-type', found.type);
  if (!/\bgzip\b/.test(String(headers['accept-encoding']))) return found.body;
  reply.header('content-encoding', 'gzip');
  return found.gzipped;
}

/** Serves the live page's static files. */
@Controller()
export class PageController {
  constructor(@Inject(PAGE_SOURCE) private readonly source: PageSource) {}

  /** Serves the HTML file. */
  @Get()
  index(@Headers() headers: RequestHeaders, @Res({ passthrough: true }) reply: HttpReply): unknown {
    return this.file(INDEX, headers, reply);
  }

  /** Serves one file by name. */
  @Get('page/:name')
  file(
    @Param('name') name: string,
    @Headers() headers: RequestHeaders,
    @Res({ passthrough: true }) reply: HttpReply,
  ): unknown {
    return sendPageFile({ ...this.source, title: 'the live page' }, name, headers, reply);
  }
}
