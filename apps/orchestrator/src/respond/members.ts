import { type Ask, RefusedRequest } from '@concordat/client';
import { type MemberCommand, type NoteWriter, type SignedNote } from '@concordat/guards';
import { type Committee } from '@concordat/protocol';
import { askEach } from '../ask-each';

/** One member's response to a command. */
export interface MemberAnswer {
  readonly node: string;
  /** The response body. Undefined if the member did not respond or rejected the command. */
  readonly body: Readonly<Record<string, unknown>> | undefined;
  /** The member's reason, if it rejected the command. */
  readonly refused: string | undefined;
}

/** Sends commands to all members. Each member decides independently whether to comply. */
export class Members {
  constructor(
    private readonly ask: Ask,
    private readonly notes: NoteWriter,
    private readonly committee: () => Committee,
  ) {}

  /**
   * Signs a command with this orchestrator's key, sends it to all members, and returns their responses. Never rejects.
   */
  command(command: MemberCommand): Promise<readonly MemberAnswer[]> {
    return this.relay(this.notes.write('command', command));
  }

  /** Sends an already signed command to all members, and returns their responses. Never rejects. */
  async relay(note: SignedNote<'command'>): Promise<readonly MemberAnswer[]> {
    const committee = this.committee();
    const answers = await askEach(committee, (node, timeoutMs) => this.askOne(node, note, timeoutMs));
    return committee.table.members.map(
      ({ nodeId: node }) => answers.get(node) ?? { node, body: undefined, refused: undefined },
    );
  }

  private async askOne(node: string, note: SignedNote<'command'>, timeoutMs: number): Promise<MemberAnswer> {
    try {
      const body = await this.ask('control', note, { node, timeoutMs });
      return { node, body: body as MemberAnswer['body'], refused: undefined };
    } catch (error) {
      // A timeout or connection error does not count as a rejection.
      const refused = error instanceof RefusedRequest ? error.reason : undefined;
      return { node, body: undefined, refused };
    }
  }
}

/** Summarizes the members' responses to a command. `done` is true if at least one member complied. */
export function summary(answers: readonly MemberAnswer[]): { readonly done: boolean; readonly detail: string } {
  const did = answers.filter(({ body }) => body !== undefined);
  const why = answers.find(({ refused }) => refused !== undefined)?.refused;
  const detail = `${did.length} of ${answers.length} members complied`;
  return { done: did.length > 0, detail: why === undefined ? detail : `${detail}; another member refused: ${why}` };
}
