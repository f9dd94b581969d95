import { utf8Bytes } from '@concordat/protocol';
import type { AppDetails, AppOperation, DeployApp, RollbackApp } from '../applications/types';
import type { SharedState } from '../shared-state';
import { basisOf } from './bench';
import type { ScriptStep } from './scripted-sandbox';

// Requests for the application `a`, which runs in the scripted sandbox.

export const PAUSE = { op: 'pause_app', app: 'a' } as const;
export const RESUME = { op: 'resume_app', app: 'a' } as const;
export const REMOVE = { op: 'remove_app', app: 'a' } as const;
export const QUERY = { op: 'query_app', app: 'a', function: 'run', input: '[]' } as const;

export const deploy = (code: string, terms: Partial<DeployApp> = {}): DeployApp => ({
  op: 'deploy_app',
  app: 'a',
  code,
  callers: 'anybody',
  ...terms,
});

export const rollback = (version: number, code: string): RollbackApp => ({
  op: 'rollback_app',
  app: 'a',
  version,
  sha256: basisOf().hash(utf8Bytes(code)).toHex(),
});

export const call = (...steps: ScriptStep[]): Extract<AppOperation, { op: 'call_app' }> => ({
  ...QUERY,
  op: 'call_app',
  input: JSON.stringify(steps),
});

export function detailsIn({ state }: { readonly state: SharedState }, reader?: string): AppDetails {
  return (state.resultFor(reader, { op: 'get_app', app: 'a' }, 0) as { readonly app: AppDetails }).app;
}
