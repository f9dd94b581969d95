import type { AdmittedClient, OperatorChange } from '@concordat/shared-state';

/** The field in which a request of operators names a client. */
const NAMING_FIELDS: Readonly<Record<string, string>> = {
  halt: 'name',
  resume: 'name',
  revoke_client: 'id',
  replace_client_key: 'id',
};

/** Follows the replacements in the log, because requests may name a client by any of its keys (Spec §17.10). */
export class LaterKeys {
  private readonly clientIds = new Map<unknown, string>();

  add({ id, key_id: keyId = id }: AdmittedClient): void {
    this.clientIds.set(keyId, id);
  }

  /** Returns a request with the client's id in place of the id of a later key. */
  resolve<Request extends { readonly op: string }>(request: Request): Request {
    const field = NAMING_FIELDS[request.op];
    if (field === undefined) return request;
    const id = this.clientIds.get(Reflect.get(request, field));
    return id === undefined ? request : { ...request, [field]: id };
  }

  resolveChange(change: OperatorChange): OperatorChange {
    return change.kind === 'state' ? { ...change, request: this.resolve(change.request) } : change;
  }
}
