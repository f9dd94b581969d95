import { ApiError } from '@concordat/api';
import {
  clipped,
  DETAIL_MAX,
  type VerifiedNote,
  isNoteRefusal,
  isNewerThan,
  type NoteContent,
  type NoteReader,
  type Response,
  operatorCommandShape,
} from '@concordat/guards';
import { fromBase64Url, isRefusal, parseOperation, type Operation, unlessError } from '@concordat/protocol';
import { ShapeError, validated } from '@concordat/protocol/checks';
import { type AppliedChange } from '@concordat/shared-state';
import { type ChosenLevel } from '../saved-state';
import { type ChangeOutcome, type MemberChanges } from './change-members';
import { type Members, summary } from './members';

/** The dependencies of Overrides. */
export interface OverridePorts {
  readonly notes: Pick<NoteReader, 'read'>;
  readonly members: Pick<Members, 'command'>;
  readonly changes: Pick<MemberChanges, 'submit'>;
  /** Returns the level that an operator set last, even if it was set before a restart. */
  readonly chosenLevel: () => ChosenLevel | undefined;
  /** Applies a level immediately and saves it for the next restart. Returns the error message if saving fails. */
  readonly setLevel: (chosen: ChosenLevel) => string | undefined;
  /** Records and publishes the action that was taken. */
  readonly report: (response: Response) => void;
  /** Returns the wall-clock time in milliseconds since 1970. */
  readonly now: () => number;
  /** A monotonic clock, in milliseconds. */
  readonly monotonicMs: () => number;
}

interface Done {
  readonly action: Response['action'];
  readonly members: readonly string[];
  readonly outcome: ChangeOutcome;
  /** A warning to append to the response to the operator. */
  readonly warning?: string | undefined;
}

/** An approved command to members expires, so that an orchestrator that was down or is new does not act on an old one. */
const COMMAND_AGE_MAX_MS = 60_000;

/** Executes overrides signed by operators, and reports both successful and failed ones. */
export class Overrides {
  constructor(private readonly ports: OverridePorts) {}

  /** Verifies and executes a signed override. Throws an ApiError if it is unauthorized, invalid or fails. */
  async execute(note: unknown): Promise<ChangeOutcome> {
    const { notes, monotonicMs } = this.ports;
    const startMs = monotonicMs();
    const verified = notes.read('override', note);
    if (isNoteRefusal(verified)) throw new ApiError(403, 'UNAUTHORISED', verified.refused);
    const outcome = this.report(await this.dispatch(verified), verified.sender, startMs);
    if (!outcome.done) throw new ApiError(409, 'OVERRIDE_FAILED', outcome.detail);
    return outcome;
  }

  /** Executes the command of an applied change. The caller must have verified the record. */
  async executeApproved(json: unknown, { time, approvers }: AppliedChange): Promise<ChangeOutcome> {
    const startMs = this.ports.monotonicMs();
    const command = unlessError(ShapeError, () => validated(operatorCommandShape, json));
    if (command === undefined || command.kind === 'change')
      return { done: false, detail: 'an approved override must be a valid command of the kind level or members' };
    const operators = clipped(approvers.join(', '), DETAIL_MAX);
    if (command.kind === 'level')
      return this.report(
        { action: 'level', members: [], ...this.setLevel({ level: command.level, at: time }) },
        operators,
        startMs,
      );
    if (this.ports.now() - time > COMMAND_AGE_MAX_MS)
      return {
        done: false,
        detail: `the override was applied more than ${COMMAND_AGE_MAX_MS / 1_000} s ago: approve it again`,
      };
    return this.report(await this.forward(command.command), operators, startMs);
  }

  private report({ action, members, outcome, warning }: Done, operator: string, startMs: number): ChangeOutcome {
    const { report, monotonicMs } = this.ports;
    const detail = clipped(outcome.detail, DETAIL_MAX);
    const tookMs = Math.round(monotonicMs() - startMs);
    report({ action, members, done: outcome.done, detail, took_ms: tookMs, operator });
    return warning === undefined ? outcome : { done: true, detail: `${outcome.detail}; ${warning}` };
  }

  private async forward(command: NoteContent<'command'>): Promise<Done> {
    const members = 'node_id' in command ? [command.node_id] : [];
    return { action: actionOf(command), members, outcome: summary(await this.ports.members.command(command)) };
  }

  private async dispatch({ at, content, sender }: VerifiedNote<'override'>): Promise<Done> {
    const { changes } = this.ports;
    switch (content.kind) {
      case 'level':
        return { action: 'level', members: [], ...this.choose({ level: content.level, at }) };
      case 'members':
        return this.forward(content.command);
      case 'change': {
        const operation = operationOf(content.operation);
        const approval = { publicKey: fromBase64Url(sender), signature: fromBase64Url(content.approval) };
        const outcome = await changes.submit(operation, [approval]);
        return { action: operation.kind, members: [operation.node_id], outcome };
      }
    }
  }

  /**
   * Sets the protection level, unless the current level comes from an override with a later timestamp. This check stops
   * an attacker from replaying an old override after a restart, when the orchestrator no longer remembers which
   * overrides it has received.
   */
  private choose(chosen: ChosenLevel): Pick<Done, 'outcome' | 'warning'> {
    const { chosenLevel, now } = this.ports;
    const last = chosenLevel();
    if (last !== undefined && !isNewerThan(last.at, chosen.at, now()))
      return {
        outcome: {
          done: false,
          detail: `this override is ignored, because an override with a later timestamp has set the protection level "${last.level}"; check the operators' clocks`,
        },
      };
    return this.setLevel(chosen);
  }

  private setLevel(chosen: ChosenLevel): Pick<Done, 'outcome' | 'warning'> {
    const unsaved = this.ports.setLevel(chosen);
    const warning =
      unsaved === undefined
        ? undefined
        : `the level applies only until the next restart, because it could not be saved: ${unsaved}`;
    return { outcome: { done: true, detail: chosen.level }, warning };
  }
}

function operationOf(value: unknown): Extract<Operation, { kind: 'isolate' | 'release' }> {
  const operation = parseOperation(value);
  if (isRefusal(operation)) throw new ApiError(400, 'INVALID_FIELD', operation.refused);
  if (operation.kind === 'isolate' || operation.kind === 'release') return operation;
  const message = 'operation.kind: must be isolate or release; send other operations directly to a member';
  throw new ApiError(400, 'INVALID_FIELD', message);
}

const actionOf = ({ kind }: NoteContent<'command'>): Response['action'] =>
  kind === 'approve-isolation' ? 'isolate' : kind === 'approve-release' ? 'release' : kind;
