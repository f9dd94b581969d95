import { closeSync, openSync } from 'node:fs';
import { recordDescriptors } from './descriptors';

it("a command started by the CLI inherits the CLI's original file descriptors, except those since closed and reused for another file", () => {
  const kept = openSync(__filename, 'r');
  const closed = openSync(__filename, 'r');
  const descriptors = recordDescriptors([]);
  closeSync(closed);
  const reused = openSync('/dev/null', 'r');
  const passed = descriptors();
  closeSync(kept);
  closeSync(reused);
  expect([passed.includes(kept), passed.includes(closed)]).toEqual([true, false]);
});
