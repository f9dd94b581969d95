import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreClientFolder, nativeHash, type StoredKey } from '@concordat/crypto';
import { equalBytes, type SignatureScheme, swarmId } from '@concordat/protocol';
import {
  CONTEXT_FILE,
  contextText,
  genesisText,
  readContextFile,
  readMemberKey,
  readText,
  type SwarmContext,
  usageError,
} from '@concordat/tooling';
import { Files } from '../files';
import { addressesAt } from '../party/party-context';
import { type ClientRecord } from './client-store';
import { writeMembers } from './member-addresses';
import { type Sponsor } from './sponsor';

/** How a client authenticates. */
export interface AccessForm extends Pick<ClientRecord, 'only'> {
  /** True if the client has a token or an nkey. */
  readonly hasCredentials: boolean;
  /** True if the admitted key only proves access, and the client signs with another key. */
  readonly isAccessOnly: boolean;
}

/** The directory that a client receives. Paths inside its context are relative, so it can move to another machine. */
export class ClientDirectory {
  readonly files: Files;
  readonly keyFile: string;
  readonly tokenFile: string;
  readonly nkeyFile: string;
  readonly contextFile: string;

  constructor(readonly dir: string) {
    this.files = Files.ownedLike(dir);
    this.keyFile = join(dir, 'key.json');
    this.tokenFile = join(dir, 'token');
    this.nkeyFile = join(dir, 'nats.nk');
    this.contextFile = join(dir, CONTEXT_FILE);
  }

  /** Creates the directory, and keeps it out of git. Returns false if it exists. */
  create(): boolean {
    const isNew = this.files.folder(this.dir);
    ignoreClientFolder(this.dir);
    return isNew;
  }

  context(): SwarmContext | undefined {
    return existsSync(this.contextFile) ? readContextFile(this.contextFile) : undefined;
  }

  /** Returns the client's key. A missing key is copied from the file `source`, or else generated. */
  key(scheme: SignatureScheme, source?: string): StoredKey {
    if (source === undefined) return this.files.key(this.keyFile, scheme);
    const key = readMemberKey(source);
    this.files.make(this.keyFile, () => readText(source, 'key file'));
    if (equalBytes(readMemberKey(this.keyFile).publicKey, key.publicKey)) return key;
    throw usageError(`${this.keyFile} contains another key than ${source}: move it away, or remove --key.`);
  }

  /** Writes the genesis, the certificate authorities and the context. Keeps the other fields of an existing context. */
  describe({ genesis, members, folder }: Sponsor, access: AccessForm): void {
    const { files, dir, keyFile, tokenFile, nkeyFile: nkey } = this;
    const [own] = members;
    if (own === undefined)
      throw usageError('the swarm is not running, so its addresses are unknown: start it with `concordat up`.');
    const ca = join(dir, 'ca.pem');
    if (own.ca !== undefined) files.keep(ca, own.ca);
    const earlier = this.context();
    const id = swarmId(nativeHash, genesis);
    const party = access.hasCredentials && folder !== undefined ? addressesAt(folder, folder.own().host) : undefined;
    const context: SwarmContext = {
      ...earlier,
      ...(access.isAccessOnly ? { accessKey: keyFile } : { key: earlier?.key ?? keyFile }),
      swarmId: id,
      // A successor counts its epochs from 0.
      pinEpoch: earlier?.swarmId === id ? earlier.pinEpoch : undefined,
      genesis: join(dir, 'genesis.json'),
      members: writeMembers(files, dir, members),
      ...(party !== undefined && access.only !== 'nkey'
        ? { servers: party.servers, ca, tokenFile }
        : { servers: [], tokenFile: undefined }),
      ...(party !== undefined && access.only !== 'token'
        ? { nats: party.nats, nkey, natsCa: ca }
        : { nats: undefined, nkey: undefined, natsCa: undefined }),
    };
    files.keep(context.genesis, genesisText(genesis));
    files.keep(this.contextFile, contextText(this.contextFile, context));
  }
}
