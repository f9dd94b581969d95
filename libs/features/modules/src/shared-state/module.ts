import type { Module } from '@concordat/consensus';
import { invariant, type Envelope } from '@concordat/protocol';
import { quickJsSandbox } from '@concordat/sandbox';
import { SharedState, type Result, type StateView } from '@concordat/shared-state';

/** The envelope that is being executed. Its requests share one executor, which enforces the envelope's work limit. */
interface OpenEnvelope {
  readonly envelope: Envelope;
  readonly execute: (value: Uint8Array) => Result;
}

/**
 * Keys, leases, locks and tickets (Spec §14, §15). Every request has the outcome `decided`; a failure is reported in its
 * result.
 */
export const sharedStateModule: Module<StateView, Result> = {
  name: 'shared-state',
  categories: ['state'],
  create(context) {
    const basis = { ...context, sandbox: quickJsSandbox };
    let state = new SharedState(basis);
    let open: OpenEnvelope | undefined;
    return {
      execute({ request, envelope, time }) {
        if (open?.envelope !== envelope) open = { envelope, execute: state.executorOf(envelope, time) };
        return { outcome: 'decided', result: open.execute(request.value) };
      },
      endBatch() {
        open = undefined;
        state.endBatch();
      },
      // The holder of an unordered lease orders nothing, but must be able to order a renewal while the table is full.
      *retainedClients() {
        for (const { renewer } of state.leases.values()) if (renewer !== undefined) yield renewer;
      },
      permits: (envelope, time) => state.permits(envelope, time),
      recordGroups: (envelope, sizeOf) => state.recordGroups(envelope, sizeOf),
      pages() {
        const version = state.commit();
        return version === undefined ? undefined : { version, revision: state.revision };
      },
      encode: (writer) => state.write(writer),
      restore(reader, pages) {
        invariant(pages !== undefined, 'the shared state must be restored with its pages');
        state = SharedState.read(basis, reader, pages.version, pages.revision);
      },
      beginEpoch: (next) => state.beginEpoch({ ...next, sandbox: quickJsSandbox }),
      view: () => state,
    };
  },
};
