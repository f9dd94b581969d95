import { isDeepStrictEqual } from 'node:util';
import type { ActionCall, Caller } from '../actions/action-call';
import { actionDigest, type RequireApprovalOptions, StateError, type Ticket } from '../index';
import { findUnmarked, mayHaveVersionKeys, ownsUnmarked } from '../old-keys/tool-calls';
import type { CallOptions } from '../state/types';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import { isRandomId, publicDigest } from './conversation';
import { defaultPaths, without } from './generated-values';
import { internals } from './internals';
import type { ToolCall } from './tool-call';
import type { ToolIdentity } from './tool-identity';

const { callerIdOf, hasRun, isUnfinished, isUnstarted, isUnused, listShared } = internals;

/** A tool call in the terms of the approval loop. */
export interface ToolAction extends Pick<ActionCall, 'keyedBy' | 'caller' | 'tolerance'> {
  /** Undefined if each call gets a random key. */
  readonly key: string | undefined;
  readonly input: unknown;
}

export interface ProtectedTool {
  readonly options: RequireApprovalOptions<[unknown]> & { readonly kind: string };
  /** Undefined if the user chose the kind. */
  readonly identity: ToolIdentity | undefined;
}

interface Found {
  readonly key: string;
  readonly caller: Caller | undefined;
  readonly ticket: Ticket | null;
}

/** A caller's id has this many digits for the conversation, and four for the tool. */
const CONVERSATION_DIGITS = 12;
const ANY_TOOL = '0000';

const hasStarted = (ticket: Ticket): boolean => hasRun(ticket) || isUnfinished(ticket);

const suffixOf = (ticket: Ticket, key: string): string | undefined => ticket.key.slice(key.length + 1) || undefined;

const valueOf = (option: ProtectedTool['options']['key'], input: unknown): string | undefined =>
  typeof option === 'function' ? option(JSON.parse(JSON.stringify(input ?? null))) : option;

/** Finds the key, the caller and the approved input of one tool call. It only reads; the approval loop enforces them. */
export class CallLookup {
  private readonly userKey: string | undefined;
  private readonly toolDigest: string | undefined;

  constructor(
    private readonly tickets: SwarmTickets,
    private readonly tool: ProtectedTool,
    private readonly call: ToolCall,
    private readonly limits: CallOptions,
  ) {
    const { kind, key } = tool.options;
    // Input that is not plain JSON must fail here, before it is copied.
    actionDigest({ kind, arguments: call.input ?? null });
    const named = valueOf(key, call.input);
    if (key !== undefined && typeof named !== 'string')
      throw new StateError('INVALID_FIELD', `key: must be a string, not ${typeof named}`);
    // No resumed call could find a key that contains a random default.
    this.userKey = call.generated && valueOf(key, call.generated.reparsed) !== named ? undefined : named;
    this.toolDigest = tool.identity && (call.pause?.tool ?? tool.identity.digest);
  }

  /** Throws `KEY_REUSED` for a resumed call that may have run under a ticket that is not provably its own. */
  async action(): Promise<ToolAction> {
    const { id, input, pause } = this.call;
    if (!id && this.tool.options.repeat === true) return { key: undefined, keyedBy: 'call', input };
    const found = await this.find();
    if (!this.isLost(found)) return this.actionOf(found);
    const all = await this.ticketsOfKey(found.key);
    // The call had a ticket when it paused. If that may still be open, the approvers decide again.
    const earlier = all.some(isUnstarted) ? undefined : (all.find(hasStarted) ?? (await this.possibleRun(found.key)));
    if (earlier === undefined) return this.actionOf(pause?.id ? await this.findOwn(found.key, pause.id) : found);
    throw new StateError(
      'KEY_REUSED',
      `the messages or the context have changed since this call paused, and it may already have run under ticket ${earlier.id}. ` +
        'It was not repeated: check that ticket before you call the tool again',
      { ticket: earlier },
    );
  }

  /** Returns the actions of which one is the call's, for a wait that may lack the call's context. None of them may run. */
  async candidates(): Promise<{ readonly actions: ToolAction[]; readonly isCertain: boolean }> {
    const found = await this.find();
    if (!this.isLost(found)) return { actions: [await this.actionOf(found)], isCertain: true };
    const all = await this.ticketsOfKey(found.key);
    if (all.length === 0) return { actions: [await this.action()], isCertain: true };
    const open = all.filter(isUnstarted);
    const undecided = open.some(({ state }) => state === 'granted') ? [] : open;
    const actions = (all.length === 1 ? all : undecided).map((ticket) => {
      const id = callerIdOf(ticket);
      const caller = id === undefined ? undefined : { ...this.callerWith(id), keySuffix: suffixOf(ticket, found.key) };
      return this.actionOf({ key: found.key, ticket, caller });
    });
    return { actions: await Promise.all(actions), isCertain: false };
  }

  private isLost({ caller, ticket }: Found): boolean {
    return ticket === null && caller?.others === 'separate' && this.call.pause?.mayHaveChanged === true;
  }

  private async find(): Promise<Found> {
    if (this.userKey !== undefined) return this.findShared(this.userKey);
    const { kind, resource } = this.tool.options;
    const { input, generated } = this.call;
    const named = valueOf(resource, input);
    const key = this.keyOf(actionDigest({ kind, resource: named, arguments: input ?? null }));
    if (generated === undefined || (await this.ticketOf(key)) !== null) return this.findDefault(key);
    const lasting = valueOf(resource, generated.reparsed) === named ? named : undefined;
    const found = await this.findDefault(
      this.keyOf(actionDigest({ kind, resource: lasting, arguments: generated.sent })),
    );
    if (found.ticket !== null) return found;
    const keyOf = (digest: string): string => this.keyOf(digest);
    const unmarked = await findUnmarked(this.tickets, { kind, keyOf }, this.call, this.limits);
    return unmarked === undefined ? found : this.findDefault(unmarked.key);
  }

  /** The key includes the action's digest, because some model providers use the same call id in every response. */
  private keyOf(digest: string): string {
    const { id } = this.call;
    return `tool/${actionDigest({ kind: this.tool.options.kind, arguments: [id ?? '', digest] })}`;
  }

  private async findDefault(key: string): Promise<Found> {
    const { id, conversation, pause } = this.call;
    if (conversation === null) return { key, caller: undefined, ticket: await this.ticketOf(key) };
    const ofPause = pause?.id ? await this.findOwn(key, pause.id) : undefined;
    if (ofPause?.ticket && callerIdOf(ofPause.ticket)) return ofPause;
    return conversation === undefined && isRandomId(id) ? this.findShared(key) : this.findOwn(key, conversation ?? '');
  }

  /** Finds the ticket of a key that names the same action in every conversation. */
  private async findShared(key: string): Promise<Found> {
    const { tool, toolDigest, call } = this;
    const caller: Caller | undefined = tool.identity && {
      label: tool.identity.label,
      id: (toolDigest ?? '').slice(0, 16),
      others: 'blocked',
    };
    const isNeeded = call.generated !== undefined || call.pause?.tool !== undefined;
    return { key, caller, ticket: isNeeded ? await this.ticketOf(key) : null };
  }

  /** Finds the ticket of one conversation. */
  private async findOwn(key: string, conversation: string): Promise<Found> {
    const prefix = (await publicDigest(conversation, key, this.call.id)).slice(0, CONVERSATION_DIGITS);
    const id = prefix + (this.toolDigest?.slice(0, ANY_TOOL.length) ?? ANY_TOOL);
    const suffixes = [...new Set([id, prefix + ANY_TOOL])];
    const [first, ...bySuffix] = await Promise.all([
      this.ticketOf(key),
      ...suffixes.map((suffix) => this.ticketOf(`${key}/${suffix}`)),
    ]);
    // A conversation has one key for all versions of a tool, so that no list has to find it.
    const keySuffix = prefix + ANY_TOOL;
    const caller = { ...this.callerWith(id), keySuffix };
    // A tool with the option `kind` may use the ticket of any tool of that name.
    const idFor = (ticket: Ticket): string => (this.toolDigest === undefined ? (callerIdOf(ticket) ?? id) : id);
    const own = bySuffix.find((each) => each !== null);
    if (own) return { key, ticket: own, caller: { ...caller, id: idFor(own), keySuffix: suffixOf(own, key) } };
    if (first === null) return { key, caller, ticket: null };
    const firstId = callerIdOf(first);
    if (firstId === undefined ? caller.ownsUnmarked : firstId === id) return { key, caller, ticket: first };
    const others = mayHaveVersionKeys(this.tickets) ? await this.ticketsOfKey(key) : [first];
    const ticket = others.find((each) => callerIdOf(each)?.startsWith(prefix));
    // The same call has reached another tool of this name, or another version of this tool.
    if (ticket) return { key: ticket.key, ticket, caller: { ...caller, id: idFor(ticket), others: 'blocked' } };
    const isRepeat = firstId === undefined && this.tool.options.repeat === true;
    return { key: isRepeat ? `${key}/${keySuffix}` : key, caller, ticket: null };
  }

  private callerWith(id: string): Caller {
    const { identity } = this.tool;
    const label = identity ? `${identity.label}, conversation` : 'conversation';
    return { label, id, others: 'separate', ownsUnmarked: ownsUnmarked(this.call) };
  }

  private async actionOf({ key, caller, ticket }: Found): Promise<ToolAction> {
    const { generated, pause } = this.call;
    // A new call replaces another tool's waiting ticket. If resumed calls did so too, two runs would take turns for ever.
    if (pause && caller && ticket?.state === 'asked' && (callerIdOf(ticket) ?? caller.id) !== caller.id)
      throw new StateError(
        'KEY_REUSED',
        `another tool named ${ticket.kind}, or another version of this one, has made the same call with ticket ${ticket.id}. ` +
          'This call did not run: give each tool its own option `kind`',
        { ticket },
      );
    return {
      ...{ key, caller, input: await this.approvedInput(ticket) },
      keyedBy: this.userKey === undefined ? 'default' : 'user',
      ...(generated && { tolerance: { ignored: defaultPaths(generated) } }),
    };
  }

  /** Returns the ticket's arguments if they differ from the call's input only in generated values. */
  private async approvedInput(ticket: Ticket | null): Promise<unknown> {
    const { input, generated } = this.call;
    if (generated === undefined || ticket === null || isUnused(ticket)) return input;
    const approved: unknown = JSON.parse((await this.tickets.argumentsOf(ticket, this.limits)) ?? 'null');
    // The default key covers all that the model sent, and the user's key does not.
    const paths = this.userKey === undefined ? generated.paths : defaultPaths(generated);
    return isDeepStrictEqual(without(approved, paths), without(input, paths)) ? approved : input;
  }

  private ticketOf(key: string): Promise<Ticket | null> {
    return this.tickets.find(this.tool.options.kind, key, this.limits);
  }

  /** Returns a run of the call's input that is for this call in any conversation, or of which that cannot be excluded. */
  private async possibleRun(key: string): Promise<Ticket | undefined> {
    const { kind, resource } = this.tool.options;
    const { input = null } = this.call;
    const action = { kind, resource: valueOf(resource, input), arguments: input };
    const { tickets, more } = await this.tickets.equal(action, this.limits);
    return tickets.filter(hasRun).find((run) => more || run.key === '' || run.key.startsWith(key));
  }

  /** Returns the newest ticket of each conversation that made the same call: the first, the open and the recent ones. */
  private async ticketsOfKey(key: string): Promise<Ticket[]> {
    const { tickets, limits } = this;
    const { kind } = this.tool.options;
    const all = [
      ...(await listShared(tickets, { kind, state: 'open' }, limits)),
      ...(await tickets.list({ kind }, limits)).tickets,
      await this.ticketOf(key),
    ];
    const ofKey = all.filter((each): each is Ticket => each?.key.startsWith(key) === true).sort((a, b) => a.id - b.id);
    return [...new Map(ofKey.map((each) => [each.key, each])).values()].reverse();
  }
}
