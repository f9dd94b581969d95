import { join } from 'node:path';
import { GUARD_ROLES } from '@concordat/guards';
import { temporaryFolder } from '@concordat/tooling/testing';
import { Target } from '../discovery/target';
import { type Session } from '../session';
import { run } from '../testing/captured';
import { findAppointments } from './find-appointments';

const folder = temporaryFolder();
afterAll(folder.remove);

it("finds the guards of a provisioned swarm from the operator's directory", async () => {
  expect(await run(['provision', '--out', folder.path, '--protocol-version', '2'])).toMatchObject({ exitCode: 0 });
  const found = await findAppointments(join(folder.path, 'operator', 'genesis.json'), {
    target: new Target(),
  } as Session);
  expect(found.map(({ value }) => value.role).sort()).toEqual(GUARD_ROLES.toSorted());
}, 60_000);
