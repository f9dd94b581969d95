import { seededSigner, SoftwarePasskey } from '@concordat/shared-state/testing';
import { ApproverScene } from '../../testing/approver-scene';
import { type Depths, type Entries, type Inbox, INBOX_STEP, readInbox } from './inbox';

let scene: ApproverScene;
beforeEach(() => {
  scene = new ApproverScene();
});

const read = (depths: Partial<Depths> = {}): Promise<Inbox> =>
  readInbox(scene.session, { waiting: 1, voted: 1, ...depths });
const idsIn = ({ entries }: Entries): number[] => entries.map(({ ticket }) => ticket.id);
const ask = (length: number): number[] => Array.from({ length }, () => scene.ticketIn('asked'));

function usePagesOf(limit: number): void {
  scene.changeRead = (each) => (each.op === 'list_tickets' ? { ...each, limit } : each);
}

describe("the lists of the approvers' page", () => {
  it('counts all waiting tickets, starts with those that expire first, and reports an incomplete search', async () => {
    const later = ask(INBOX_STEP.waiting.entries);
    const ids = [scene.ticketIn('asked', { life_ms: 1000 }), scene.ticket, ...later];
    usePagesOf(10);
    const { waiting } = await read();
    expect([idsIn(waiting), waiting.count, waiting.isCutOff]).toEqual([ids.slice(0, -2), ids.length, false]);
    usePagesOf(1);
    expect((await read()).waiting).toMatchObject({ count: INBOX_STEP.waiting.pages, isCutOff: true });
    expect(idsIn((await read({ waiting: 2 })).waiting)).toEqual(ids);
  });

  it('finds a vote behind other tickets', async () => {
    await scene.cast(await scene.review());
    const others = ask(3);
    usePagesOf(1);
    const { waiting, voted } = await read();
    expect([idsIn(waiting), idsIn(voted), voted.isCutOff]).toEqual([others, [scene.ticket], false]);
  });

  it('lists the votes of all her passkeys once', async () => {
    await scene.cast(await scene.review());
    scene.passkey = new SoftwarePasskey('n0', scene.alice.passkey.origin, seededSigner('new'));
    scene.run('n0', scene.passkey.admission('alice-2'));
    scene.policy({ approvers: [{ id: scene.alice.id, keys: [scene.passkey.id] }], rule: 1 });
    const second = scene.ticketIn('asked');
    await scene.cast(await scene.review(second), false);
    expect(idsIn((await read()).voted)).toEqual([second, scene.ticket]);
  });
});
