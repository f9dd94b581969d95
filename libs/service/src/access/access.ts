import { type Role, ROLES } from '@concordat/api';

/** Who calls. */
export interface Caller {
  /** Of its token; empty for somebody who has none. */
  readonly name: string;
  readonly role: Role;
}

/** Knows callers by what they carry. */
export interface Access {
  /** The caller behind the value of an `Authorization` header; undefined for nobody that is known. */
  who(authorization: string | undefined): Caller | undefined;
}

/** Without tokens whoever reaches the port may propose: by default that is this machine alone. */
export const EVERYBODY: Access = { who: () => ({ name: '', role: 'proposer' }) };

/** Whether a caller may do what `least` may. */
export const mayAs = ({ role }: Caller, least: Role): boolean => ROLES.indexOf(role) >= ROLES.indexOf(least);
