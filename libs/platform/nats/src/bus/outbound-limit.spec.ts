import { OutboundLimit } from './outbound-limit';

/**
 * Sets up a limit of 800 bytes that may be sent without an acknowledgement. After every 100 bytes, the limiter sends a
 * probe to request an acknowledgement.
 */
function pipe() {
  const probes: { acknowledge: () => void; lose: () => void }[] = [];
  const probe = (): Promise<void> =>
    new Promise((resolve, reject) => {
      probes.push({ acknowledge: resolve, lose: () => reject(new Error('lost')) });
    });
  return { budget: new OutboundLimit(800, probe), probes };
}

const turn = (): Promise<void> => Promise.resolve().then(() => undefined);

describe('the limit on unacknowledged bytes sent to the NATS broker (OutboundLimit)', () => {
  it('admits bytes up to the limit, and frees capacity when bytes are acknowledged', async () => {
    const { budget, probes } = pipe();
    for (let sent = 0; sent < 8; sent += 1) budget.onSent(100);
    expect([budget.admits(0), budget.admits(1), probes.length]).toEqual([true, false, 8]);
    probes[0]?.acknowledge();
    await turn();
    expect([budget.admits(100), budget.admits(101)]).toEqual([true, false]);
  });

  it('requests one acknowledgement for many small messages', () => {
    const { budget, probes } = pipe();
    for (let sent = 0; sent < 99; sent += 1) budget.onSent(1);
    expect(probes).toHaveLength(0);
    budget.onSent(1);
    expect(probes).toHaveLength(1);
  });

  it('admits one oversized message if no bytes are in flight', () => {
    const { budget } = pipe();
    expect(budget.admits(10_000)).toBe(true);
    budget.onSent(10_000);
    expect(budget.admits(1)).toBe(false);
  });

  it('resets for a new connection, and ignores acknowledgements from the old one', async () => {
    const { budget, probes } = pipe();
    budget.onSent(400);
    budget.onSent(400);
    budget.reset();
    expect(budget.admits(800)).toBe(true);
    budget.onSent(700);
    probes[0]?.acknowledge();
    probes[1]?.lose();
    await turn();
    expect([budget.admits(100), budget.admits(101)]).toEqual([true, false]);
  });
});
