import type { Module, ModuleContext } from '@concordat/consensus';
import { hadFeature } from '@concordat/protocol';
import { outcomeOf } from '../outcome';
import { LogHeads, type LogHeadsView, type WitnessedHead } from './log-heads';

const logHeadsOf = ({ hash, swarmId, committee, verify }: ModuleContext, known: readonly WitnessedHead[]): LogHeads =>
  new LogHeads(
    {
      ...committee.table,
      hasRestoredLogs: hadFeature(committee.table, 'restoredLogs'),
      hasTableGuards: hadFeature(committee.table, 'tableGuards'),
      hash,
      swarmId,
      verify,
    },
    known,
  );

/** The latest head of each audit log (Spec §12.6). */
export const logHeadsModule: Module<LogHeadsView, never> = {
  name: 'log-heads',
  categories: ['log_head'],
  create(context) {
    let heads = logHeadsOf(context, []);
    return {
      execute: ({ envelope, request, time, sequence }) =>
        outcomeOf(heads.execute({ signer: envelope.signer, value: request.value, time, sequence })),
      encode: (writer) => heads.write(writer),
      restore: (reader) => heads.read(reader),
      beginEpoch(next) {
        heads = logHeadsOf(next, heads.all);
      },
      view: () => heads,
    };
  },
};
