import { APP_BOUNDS, APP_NAME, FUNCTION_NAME } from '../applications/types';
import { clientIdText, count, key, integer, list, matching, must, text, type Check, type Shape } from '../checks';
import type { OperationTable } from './entry';

const app = matching(APP_NAME, 'not_app_name');
const ids = list(APP_BOUNDS.clients, clientIdText);
const clients: Check = (value) => (value === 'anybody' ? undefined : ids(value));

function isJson(json: string): boolean {
  try {
    JSON.parse(json);
    return true;
  } catch (error) {
    if (error instanceof SyntaxError) return false;
    throw error;
  }
}

const input: Check = (value) => text(APP_BOUNDS.jsonBytes)(value) ?? must(isJson(value as string), 'not_json_text');
const invocation: Shape = [{ app, function: matching(FUNCTION_NAME, 'not_function_name') }, { input }];

/** The operations on applications (Spec §19.2). */
export const APP_OPERATIONS = {
  deploy_app: {
    since: 4,
    shape: [
      { app, code: text(APP_BOUNDS.codeBytes), callers: clients },
      { readers: clients, quota_bytes: count },
    ],
    added: { 5: { sandbox: integer(1, 2) } },
    permission: 'operator',
    affects: 'all',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'request',
    inChangeSince: 4,
  },
  remove_app: {
    since: 4,
    shape: [{ app }],
    permission: 'operator',
    affects: 'all',
    repeat: 'never',
    onFullDisk: 'accept',
    audited: 'request',
    inChangeSince: 4,
  },
  call_app: {
    since: 4,
    shape: invocation,
    added: { 5: { idempotency_key: key } },
    permission: 'anybody',
    restricted: 'filtered',
    affects: 'all',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'no',
    route: 'call_app',
    runsCode: true,
  },
  query_app: {
    since: 4,
    shape: invocation,
    permission: 'anybody',
    restricted: 'filtered',
    read: 'unordered',
    route: 'query_app',
    runsCode: true,
  },
  get_app: {
    since: 4,
    shape: [{ app }],
    permission: 'anybody',
    restricted: 'filtered',
    read: 'unordered',
    route: 'get_app',
    bulk: true,
  },
  list_apps: {
    since: 4,
    shape: [{}],
    permission: 'anybody',
    restricted: 'filtered',
    read: 'unordered',
    route: 'list_apps',
  },
} as const satisfies Partial<OperationTable>;
