import { type Approver, type Policy } from '@concordat/client';
import { keysOf, matchesEnrolmentCode } from '@concordat/shared-state';
import { CliError, EXIT } from '@concordat/tooling';
import { type ClientArguments, isFile, isFullName } from '../clients/client-arguments';
import { withKeys } from './approver-edit';

/** The ways to specify an approver's keys, for help texts. */
export const KEYS_HELP =
  'Write a new passkey as party/name:CODE, with the code that its owner reads to you. Separate several keys of one approver with commas.';

function splitCode(text: string): { readonly name: string; readonly code?: string } {
  const at = text.indexOf(':');
  return at < 0 ? { name: text } : { name: text.slice(0, at), code: text.slice(at + 1) };
}

/** Returns true for `party/name` and `party/name:CODE`. */
export const isKeyName = (text: string): boolean => isFullName(splitCode(text).name);

/**
 * Resolves the keys of approvers, and checks the codes of passkeys. A name proves nothing about a passkey, because any
 * holder of the invitation can enrol under it. No message contains the right code, so an operator must ask the approver.
 */
export class ApproverArguments {
  /** The names of the passkeys that were given without a code, by client id. */
  private readonly withoutCode = new Map<string, string>();
  private readonly confirmed = new Set<string>();

  constructor(readonly clients: ClientArguments) {}

  /** Resolves approvers of the form `[label=]key[,key...]`. */
  async approvers(texts: readonly string[], flag: string): Promise<Approver[]> {
    const approvers: Approver[] = [];
    for (const text of texts) {
      const at = text.indexOf('=');
      const keys = await this.keys(text.slice(at + 1), flag);
      approvers.push(withKeys({ id: keys[0] ?? '', ...(at >= 0 && { name: text.slice(0, at) }) }, keys));
    }
    return approvers;
  }

  /** Resolves `key[,key...]` to client ids. */
  async keys(text: string, flag: string): Promise<string[]> {
    const ids: string[] = [];
    for (const key of isFile(text) ? [text] : text.split(','))
      ids.push(await (isKeyName(key) && !isFile(key) ? this.named(key) : this.clients.id(key, flag, 'grant')));
    return ids;
  }

  /** Resolves `party/name[:CODE]` to a client id. */
  async named(text: string): Promise<string> {
    const { name, code } = splitCode(text);
    const { id, passkey } = await this.clients.named(name, 'grant');
    if (code === undefined) {
      if (passkey !== undefined) this.withoutCode.set(id, name);
      return id;
    }
    if (passkey !== undefined && matchesEnrolmentCode(id, code)) {
      this.confirmed.add(id);
      return id;
    }
    throw new CliError(
      EXIT.no,
      'WRONG_CODE',
      passkey === undefined
        ? `${name} is not a passkey, so it has no code. If an approver read this code to you, ${name} is not that approver's key: check the name.`
        : `the code does not match the passkey ${name}: ask the approver to read it again. If it still differs, another person may have used the invitation: revoke ${name}, and invite the approver again.`,
    );
  }

  /** Throws a CliError if a passkey that the policy does not have yet was named without its code. */
  requireCodes(before: Policy | undefined): void {
    const known = before?.approvers.flatMap(keysOf) ?? [];
    for (const [id, name] of this.withoutCode)
      if (!known.includes(id) && !this.confirmed.has(id))
        throw new CliError(
          EXIT.usage,
          'CODE_REQUIRED',
          `the passkey ${name} is new to this policy: ask the approver for the code on the approver page, and write ${name}:CODE.`,
        );
  }
}
