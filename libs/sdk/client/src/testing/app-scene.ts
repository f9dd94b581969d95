import { quickJsSandbox } from '@concordat/sandbox';
import { isFailure } from '@concordat/shared-state';
import { stateErrorOf } from '../state/state-error';
import { EpochHistory } from './epoch-history';
import { StateLink } from './state-link';

/** Returns a link to members that run `code` in the real sandbox, as the application `test`. */
export function linkWithApp(code: string, protocol = 4): StateLink {
  const link = new StateLink(protocol, new EpochHistory('a', protocol), quickJsSandbox);
  const result = link.operate({ op: 'deploy_app', app: 'test', code, callers: 'anybody' });
  if (isFailure(result)) throw stateErrorOf(result);
  return link;
}
