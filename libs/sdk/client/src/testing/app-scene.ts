import { PROTOCOL_VERSION } from '@concordat/protocol';
import { quickJsSandbox } from '@concordat/sandbox';
import { isFailure } from '@concordat/shared-state';
import { stateErrorOf } from '../state/state-error';
import { HISTORY, StateLink } from './state-link';

/** Returns a link to members that run `code` in the real sandbox, as the application `test`. */
export function linkWithApp(code: string): StateLink {
  const link = new StateLink(PROTOCOL_VERSION, HISTORY, quickJsSandbox);
  const result = link.operate({ op: 'deploy_app', app: 'test', code, callers: 'anybody' });
  if (isFailure(result)) throw stateErrorOf(result);
  return link;
}
