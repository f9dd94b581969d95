import { type PolicyTerms, policyWithDefaults } from '@concordat/shared-state';
import { Refused } from '../../feed/requests';
import { askedTicket } from '../../testing/tickets';
import { atLocalhost, routeAt } from './address';
import { problemOf } from './problems';
import { amountOf, neededText, statusOf } from './wording';

describe("the wording of the approvers' page", () => {
  it('distinguishes a claimed amount from one that members derived', () => {
    const unit = { name: 'BTC', decimals: 4 };
    expect(amountOf(askedTicket({ cost_max: 12_345_678 }), unit)).toEqual({
      text: 'Up to 1\u202f234.5678 BTC',
      isClaimed: true,
    });
    expect(amountOf({ ...askedTicket(), cost_from: '' }, unit)).toEqual({ text: '0.0100 BTC', isClaimed: false });
    expect(amountOf(askedTicket({ cost_max: 0 }), unit)).toBeUndefined();
  });

  it.each<[Partial<PolicyTerms>, string]>([
    [{ tiers: [{ up_to: 100, rule: 1 }] }, 'One approval is needed'],
    [{ tiers: [{ up_to: 99, rule: 1 }] }, 'Two approvals are needed'],
    [{ rule: 'majority' }, 'Three approvals are needed'],
    [{ rule: 'two_thirds' }, 'Four approvals are needed'],
    [{ rule: 'unanimous' }, 'Everybody must approve'],
    [{ approvers: [{ id: 'a', weight: 2 }] }, 'Needs 2 points'],
  ])('describes the rule %j', (terms, text) => {
    const approvers = ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id }));
    const policy = policyWithDefaults({ name: 'p', kinds: [], requesters: [], executors: [], rule: 2, approvers }, 1);
    expect(neededText({ ...policy, ...terms }, 100)).toBe(text);
  });

  it('does not call a ticket rejected that its budget stopped', () => {
    const votes = [{ voter: 'a', name: '', approve: true, reason: '' }];
    expect(statusOf(askedTicket({ state: 'refused', votes })).text).toContain('budget');
  });

  it.each([
    [new DOMException('', 'NotAllowedError'), 'cancelled'],
    [new Refused(503, '', 'NO_QUORUM'), 'no_quorum'],
    [new Refused(429, ''), 'busy'],
    [new Refused(400, '', 'constructor'), 'unexpected'],
  ])('classifies %s as %s', (thrown, problem) => {
    expect(problemOf(thrown)).toBe(problem);
  });

  it('opens the list for a damaged link, and keeps a link when it moves to localhost', () => {
    // The tickets of a successor swarm have 16 digits.
    expect(routeAt('#ticket=1893456000000001')).toEqual({ screen: 'ticket', id: 1_893_456_000_000_001 });
    expect(routeAt('#ticket=9007199254740993').screen).toBe('list');
    expect(['#ticket=7', '#ticket=7x', '#%'].map((hash) => routeAt(hash).screen)).toEqual(['ticket', 'list', 'list']);
    expect(atLocalhost('http://[::1]:8002/approve#ticket=7')).toBe('http://localhost:8002/approve#ticket=7');
    expect(atLocalhost('http://192.0.2.1/approve')).toBeUndefined();
  });
});
