import { type Check, flag, hexDigest, integer, list } from '@concordat/protocol/checks';
import { APP_BOUNDS, APP_NAME, FUNCTION_NAME, RESTORE_PAGE } from '../applications/types';
import { clientIdText, count, isJson, key, matching, must, text, type Shape } from '../checks';
import type { OperationTable } from './entry';

const app = matching(APP_NAME, 'not_app_name');
const ids = list(APP_BOUNDS.clients, clientIdText);
const clients: Check = (value) => (value === 'anybody' ? undefined : ids(value));

const input: Check = (value) => text(APP_BOUNDS.jsonBytes)(value) ?? must(isJson(value as string), 'not_json_text');
const invocation: Shape = [{ app, function: matching(FUNCTION_NAME, 'not_function_name') }, { input }];

const REPAIR = {
  since: 5,
  permission: 'operator',
  changesReadRules: false,
  affects: 'all',
  repeat: 'never',
  onFullDisk: 'refuse',
  audited: 'request',
  inChangeSince: 5,
  checkInChange: 'cheap',
} as const;

/** The operations on applications (Spec §19.2). */
export const APP_OPERATIONS = {
  deploy_app: {
    since: 4,
    shape: [
      { app, code: text(APP_BOUNDS.codeBytes), callers: clients },
      { readers: clients, quota_bytes: count },
    ],
    added: { 5: { code: text(APP_BOUNDS.largeCodeBytes), sandbox: integer(1, 2), lone_pause: flag } },
    permission: 'operator',
    changesReadRules: true,
    affects: 'all',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'request',
    inChangeSince: 4,
    checkInChange: 'costly',
  },
  remove_app: {
    since: 4,
    shape: [{ app }],
    permission: 'operator',
    changesReadRules: true,
    affects: 'all',
    repeat: 'never',
    onFullDisk: 'accept',
    audited: 'request',
    inChangeSince: 4,
    checkInChange: 'cheap',
  },
  rollback_app: { ...REPAIR, shape: [{ app, version: count, sha256: hexDigest }] },
  pause_app: { ...REPAIR, shape: [{ app }], onFullDisk: 'accept', unmetered: true, reserved: true },
  resume_app: { ...REPAIR, shape: [{ app }] },
  restore_app: { ...REPAIR, shape: [{ app, digest: hexDigest, keys: count, bytes: count }], checkInChange: 'costly' },
  restore_app_page: {
    since: 5,
    shape: [{ app, text: text(RESTORE_PAGE.bytes) }, { next: hexDigest }],
    // The approved digest permits the page, so the operators' keys can stay offline.
    permission: 'anybody',
    affects: 'all',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'no',
    bulk: true,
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
    added: { 5: { previous: flag } },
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
