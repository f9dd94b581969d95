import { join } from 'node:path';
import { GUARD_ROLES } from '@concordat/guards';
import { temporaryFolder } from '@concordat/tooling/testing';
import { Output } from '../output/output';
import { Session } from '../session';
import { CapturedSurroundings, run } from '../testing/captured';
import { foundWithoutGuards } from '../testing/guardless-genesis';
import { findAppointments } from './find-appointments';

const folder = temporaryFolder();
afterAll(folder.remove);

it("the CLI finds the authorization files that `concordat setup provision` wrote for all monitoring services, given only the operator's genesis path", async () => {
  await foundWithoutGuards(folder.path);
  expect(await run(['setup', 'provision', '--out', folder.path])).toMatchObject({
    exitCode: 0,
  });
  const surroundings = new CapturedSurroundings({});
  const session = new Session(new Output(surroundings, false));
  const found = await findAppointments(join(folder.path, 'operator', 'genesis.json'), session);
  expect(found.map(({ value }) => value.role).sort()).toEqual(GUARD_ROLES.toSorted());
});
