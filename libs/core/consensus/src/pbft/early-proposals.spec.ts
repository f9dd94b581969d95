import { Driver } from '../testing/driver';

/** Enters a view, and returns the PREPAREs that the member then sends, as `view/sequence`. */
function votesOnEntering(member: Driver, view: number): string[] {
  const requests = [0, 1, 2].map((sender) => member.viewChange(sender, view));
  member.receive(member.newView(view, requests, []));
  expect(member.signed.filter((message) => message.kind === 'prepare' && message.view === view)).toEqual([]);
  for (const request of requests) member.receive(request);
  return member.signed.flatMap((vote) => (vote.kind === 'prepare' ? [`${vote.view}/${vote.sequence}`] : []));
}

describe('a PRE-PREPARE that overtakes its NEW-VIEW', () => {
  const backup = () => new Driver(3, { config: { pipelineDepth: 2 } }).start();

  it('gets a vote once the member has entered the view', () => {
    expect(votesOnEntering(backup().prePrepare('a', { view: 1 }), 1)).toEqual(['1/1']);
  });

  it('gets no vote in a later view', () => {
    expect(votesOnEntering(backup().prePrepare('a', { view: 1 }), 2)).toEqual([]);
  });

  it('is not displaced by the proposals of another leader, nor by an older view of its own leader', () => {
    const member = backup().prePrepare('a', { view: 5 }).prePrepare('b', { view: 1 });
    for (const sequence of [1, 2, 3]) member.prePrepare('c', { view: 1_002, sequence });
    expect(votesOnEntering(member, 5)).toEqual(['5/1']);
  });

  it('is dropped beyond the pipeline depth, and accepted when it is sent again', () => {
    const member = backup();
    for (const sequence of [1, 1, 2, 3]) member.prePrepare(`batch ${sequence}`, { view: 1, sequence });
    expect(votesOnEntering(member, 1)).toEqual(['1/1', '1/2']);
    expect(member.prePrepare('batch 3', { view: 1, sequence: 3 }).signed.at(-1)).toMatchObject({ sequence: 3 });
  });
});
