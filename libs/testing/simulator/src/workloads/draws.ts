import { hadFeature } from '@concordat/protocol';
import { clientBasis, focusOptions } from '../clients/draws';
import { operatorOptions } from '../operators/draws';
import { Random } from '../random';
import { readOptions } from '../reads/draws';
import type { OptionsDraw, ScheduleOptions } from '../schedules/schedule';
import { keepAliveOptions } from '../state/draws';
import { isMixed, withWriter, workloadsOf } from './table';

/**
 * Draws the options of a mixed schedule. Its faults last longer than those of a schedule with tickets, so that leases
 * and tickets also expire during faults.
 */
const mixedOptions: OptionsDraw = (random, asked, drawPlain) => {
  const basis = {
    durationMs: random.between(600, 1000),
    ...(asked.admittedClients === true && clientBasis(random)),
    ...asked,
  };
  const drawn = (asked.operators === true ? operatorOptions : readOptions)(random, basis, drawPlain);
  return {
    ...drawn,
    lockRequests: hadFeature(drawn.protocol, 'lockRequest') && random.chance(0.5),
    ...keepAliveOptions(random, drawn),
  };
};

/** Draws the options that suit the enabled workloads. `drawPlain` draws those of a schedule without a workload. */
export function workloadOptions(
  seed: number,
  overrides: Partial<ScheduleOptions>,
  drawPlain: Parameters<OptionsDraw>[2],
): ScheduleOptions {
  const asked = withWriter(overrides);
  const enabled = workloadsOf(asked);
  // Operators make their own membership changes, so the planned changes of the other workloads do not suit them.
  const leading = enabled.find(({ name }) => name === 'operators' || name === 'admittedClients') ?? enabled.at(-1);
  if (leading === undefined) return drawPlain(asked);
  const draw = isMixed(asked) ? mixedOptions : leading.drawOptions;
  const random = new Random(seed ^ leading.salt);
  const drawn = draw(random.fork(), asked, drawPlain);
  return { ...drawn, ...(asked.admittedClients === true && focusOptions(random, drawn, asked.clientFocus)), ...asked };
}
