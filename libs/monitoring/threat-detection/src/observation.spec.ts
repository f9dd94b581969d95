import { reject, type MessageKind, type RejectionCode, type Statement } from '@concordat/protocol';
import { isSignersFault } from './observation';

const isAtFault = (kind: MessageKind, code: RejectionCode): boolean =>
  isSignersFault(reject(code, ''), { kind } as Statement);

describe('assigning blame for an invalid signed message', () => {
  it('blames the signer for invalid content that the signature covers', () => {
    expect(isAtFault('viewChange', 'bad_certificate')).toBe(true);
    expect(isAtFault('prePrepare', 'inauthentic_request')).toBe(true);
  });

  it('does not blame the signer for invalid content that can be replaced in transit', () => {
    const exchangeable = [
      ['proposal', 'bad_certificate'],
      ['timeout', 'bad_certificate'],
      ['commit', 'bad_share'],
      ['viewChange', 'bad_digest'],
      ['prepare', 'bad_signature'],
    ] as const;
    expect(exchangeable.filter(([kind, code]) => isAtFault(kind, code))).toEqual([]);
  });
});
