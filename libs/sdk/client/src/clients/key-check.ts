import { type AtRevision, isUnorderedRead, type StateOperation } from '@concordat/shared-state';
import type { Outcome } from '../state/channel';
import type { CallLimits } from '../state/members';
import { StateError } from '../state/state-error';
import { unlessAborted } from '../swarm/waiting';

/** The dependencies of a KeyCheck. */
interface KeyCheckParts {
  /** The hash of the client's key. */
  readonly keyId: string;
  /** The id that the client takes for its own. */
  readonly id: string;
  readonly execute: (operation: StateOperation, limits: CallLimits) => Promise<AtRevision>;
}

/** The operations with which an action begins. A client with a wrong id would take its own tickets for another's. */
const ACTION_STEPS: ReadonlySet<string> = new Set(['find_ticket', 'ask', 'start']);
/** Calls share one lookup if their deadlines differ by less than this. */
const SHARED_WITHIN_MS = 100;

/**
 * Verifies once that the members know a key under the id that its client uses (Spec §17.10). A key that names a client
 * is checked before any request. Any other key may have lost that name, and is checked before its first action.
 */
export class KeyCheck {
  private isConfirmed = false;
  private running: { readonly endMs: number; readonly result: Promise<void> } | undefined;

  constructor(private readonly parts: KeyCheckParts) {}

  execute(operation: StateOperation, limits: CallLimits): Promise<AtRevision> {
    const { execute, id, keyId } = this.parts;
    const isDue = !this.isConfirmed && (id !== keyId || ACTION_STEPS.has(operation.op));
    return isDue ? this.executeChecked(operation, limits) : execute(operation, limits);
  }

  private async executeChecked(operation: StateOperation, limits: CallLimits): Promise<AtRevision> {
    const { execute } = this.parts;
    const checked = this.check(limits);
    // Reads of the same turn share one question, so the lookup needs no request of its own.
    const read = isUnorderedRead(operation) ? execute(operation, limits) : undefined;
    read?.catch(() => undefined);
    await checked;
    return read ?? execute(operation, limits);
  }

  private check(limits: CallLimits): Promise<void> {
    const endMs = limits.startMs + limits.timeoutMs;
    if (this.running === undefined || Math.abs(this.running.endMs - endMs) >= SHARED_WITHIN_MS) {
      const result = this.lookUp({ ...limits, signal: undefined }).finally(() => (this.running = undefined));
      // The callers may all have aborted when it fails.
      result.catch(() => undefined);
      this.running = { endMs, result };
    }
    return unlessAborted(this.running.result, limits.signal);
  }

  private async lookUp(limits: CallLimits): Promise<void> {
    const { execute, id, keyId } = this.parts;
    const { clients } = (await execute({ op: 'get_clients', clients: [keyId] }, limits)) as Outcome<'get_clients'>;
    const [client = null] = clients;
    if (client === null && id !== keyId)
      throw new StateError(
        'NOT_ADMITTED',
        `the key ${keyId} is meant for the client ${id}, but the operators have not applied that change yet: see \`concordat operator change list\``,
      );
    if (client !== null && client.id !== id)
      throw new StateError(
        'NOT_ADMITTED',
        `the key ${keyId} belongs to the client ${client.party}/${client.name}: set "client_id": "${client.id}" in its key file`,
      );
    this.isConfirmed = true;
  }
}
