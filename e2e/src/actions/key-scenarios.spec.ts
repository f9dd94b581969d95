import { ENTRY_POINTS } from './entry-points';
import { runTable } from './run-table';
import { type Role } from './scenario-swarm';
import { call, type Step, tickets } from './steps';

/** Sets the approvers, each with the one key that votes for it. */
const keys =
  (...pairs: readonly (readonly [approver: Role, key: Role])[]): Step =>
  (cell) =>
    cell.setPolicy({ approvers: pairs.map(([id, key]) => ({ id: cell.as(id).id!, keys: [cell.as(key).id!] })) });

const bobApproves: Step = async (cell) => {
  const [newest] = await cell.tickets();
  await cell.as('bob').vote(newest!, true);
};

describe('approvers with other keys', () =>
  runTable(
    {
      "a call keeps its ticket when the approver's key is replaced": [
        call('waiting'),
        keys(['alice', 'bob']),
        call('waiting'),
        bobApproves,
        call('ran'),
        tickets('done'),
      ],
      "a call asks again when its approver receives the requester's key": [
        call('waiting'),
        keys(['alice', 'executor'], ['bob', 'bob']),
        call('waiting'),
        bobApproves,
        call('ran'),
        tickets('revoked', 'done'),
      ],
    },
    ENTRY_POINTS.filter(({ family }) => family !== 'adapter'),
  ));
