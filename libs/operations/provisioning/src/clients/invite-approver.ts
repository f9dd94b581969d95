import { createInvitation, nativeHash } from '@concordat/crypto';
import { equalBytes, swarmId } from '@concordat/protocol';
import { type AdmittedClient } from '@concordat/shared-state';
import { readMemberKey, usageError } from '@concordat/tooling';
import { isAdmin } from '../party/admin-client';
import { hasCredentials } from '../party/credentials';
import { currentClient } from './change-client';
import { refuseDeviceName } from './person-keys';
import { type Sponsor } from './sponsor';
import { memberKeyFiles } from './swarm-access';

/** The options of `concordat client invite`. */
export interface Invite {
  readonly name: string;
  /** The origin of the approvers' page. Only a local swarm has a default. */
  readonly origin: string | undefined;
  readonly expiresAtSeconds: number;
}

/** An invitation that is ready to be sent. */
export interface Invited {
  /** The name of the new passkey. It has a number if the requested name is taken. */
  readonly name: string;
  /** True if the name belonged to a key that is now revoked. */
  readonly isReused: boolean;
  readonly link: string;
}

/** Browsers offer no passkeys at an IP address, or with a certificate that they do not trust. */
function localOrigin({ party, members }: Sponsor): string {
  const url = members.find(({ nodeId }) => nodeId === party)?.url ?? '';
  const port = /^http:\/\/(?:127\.0\.0\.1|localhost):(\d+)/.exec(url)?.[1];
  if (port !== undefined) return new URL(`http://localhost:${port}`).origin;
  throw usageError(
    `pass the address at which browsers reach the member ${party} with a publicly trusted certificate, such as --url https://approve.example.com. Only a running local swarm has a default.`,
  );
}

/** Returns the first of NAME, NAME-2, NAME-3 and so on that has no access, with its last record. */
async function freeName(
  sponsor: Sponsor,
  wanted: string,
): Promise<{ readonly name: string; readonly last: AdmittedClient | null }> {
  for (let number = 1; ; number++) {
    const name = number === 1 ? wanted : `${wanted}-${number}`;
    const last = await currentClient(sponsor, name);
    if (number === 1) refuseDeviceName(last, 'to add a device, or choose another name for another person');
    if (last?.state !== 'admitted' && !hasCredentials(sponsor.folder, name)) return { name, last };
  }
}

/** A member accepts only the invitations of its key in the member table. During a rotation, it has two keys. */
async function currentKey({ party, swarm, memberDir }: Sponsor): Promise<Uint8Array> {
  const listed = await swarm.call(({ memberKeys = [] }) => Promise.resolve(memberKeys));
  const keys = memberKeyFiles(memberDir).map((file) => readMemberKey(file));
  const key = keys.find(({ publicKey }) => listed.some((each) => equalBytes(each, publicKey)));
  if (key !== undefined) return key.privateKey;
  throw usageError(`${memberDir} has no key of a current member: add ${party} to the swarm, or pass another --dir.`);
}

/** Creates a link with which one person enrols one passkey (Spec §13.7). Looking up the name needs a quorum. */
export async function inviteApprover(sponsor: Sponsor, invite: Invite): Promise<Invited> {
  const { origin = localOrigin(sponsor), expiresAtSeconds } = invite;
  if (isAdmin(sponsor.folder, invite.name))
    throw usageError(`${invite.name} is the party's own client: choose another name.`);
  const { name, last } = await freeName(sponsor, invite.name);
  const scope = { privateKey: await currentKey(sponsor), swarmId: swarmId(nativeHash, sponsor.genesis), origin };
  // The swarm records the invitation, so that it can be withdrawn.
  const person = invite.name;
  const invitedAt = await sponsor.swarm.withClient(({ clients }, limits) =>
    clients.invite(sponsor.party, person, limits),
  );
  const token = createInvitation(scope, { name, person, invitedAt, expiresAtSeconds });
  // With the record of the name's earlier key, `revoke` could report success without having found the passkey.
  sponsor.store?.save(name, undefined);
  return { name, isReused: last !== null, link: `${origin}/approve#invite=${token}` };
}
