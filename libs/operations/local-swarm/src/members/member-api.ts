import { HttpApi } from '@concordat/tooling';

/** Returns the supervisor's client for a member. It keeps no connection open, because a stopping member would wait for it. */
export const memberApi = (url: string, token?: string): HttpApi =>
  new HttpApi(url, token, { headers: { connection: 'close' } });
