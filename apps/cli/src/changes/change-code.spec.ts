import { ticketEvent } from '@concordat/audit-log';
import { APP_BOUNDS } from '@concordat/shared-state';
import { renderFields, sha256 } from '@concordat/tooling';
import { describeEntry } from '../log/entry-description';
import { codeFields } from './change-code';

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
    const event = ticketEvent({ about: 'request', sequence: 1, operator: 'operator', request });
    const { what } = describeEntry({ index: 0, at: 0, critical: false, event });
    expect(what).toContain(sha256(code));
    expect(what.length).toBeLessThan(250);
  });
});
