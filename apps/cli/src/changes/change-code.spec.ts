import { nativeHash } from '@concordat/crypto';
import { APP_BOUNDS, recordedRequest } from '@concordat/shared-state';
import { renderFields, sha256 } from '@concordat/tooling';
import { codeFields } from './change-code';
import { summaryOf } from './change-text';

const code = ' '.repeat(APP_BOUNDS.codeBytes);
const request = { op: 'deploy_app', app: 'a', code, callers: 'anybody' } as const;

describe('the description of the largest deployment', () => {
  it('has the hash, the default terms, and the number of clients that it omits', () => {
    const callers = Array.from({ length: APP_BOUNDS.clients }, (_, index) => String(index).padEnd(43, 'A'));
    const text = renderFields(codeFields({ kind: 'state', request: { ...request, callers } }, {}, 'the command'));
    expect(text).toContain(sha256(code));
    expect(text).toMatch(/128 KiB\n.*and 980 more\nrestricted readers +none\nquota +16 MiB/);
    expect(text.length).toBeLessThan(1500);
  });

  it('has the hash in place of the code in the audit log', () => {
    const recorded = { ...recordedRequest(nativeHash, request), op: request.op };
    expect(summaryOf({ kind: 'state', request: recorded }, [])).toBe(
      `deploy the application a with the code ${sha256(code)}`,
    );
  });
});

it('the summary of a change names an operation that only a newer member knows', () => {
  expect(summaryOf({ kind: 'state', request: { op: 'set_newer' as never, name: 'a' } }, [])).toBe('set_newer a');
});
