import { existsSync, readdirSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { join, resolve } from 'node:path';
import { GUARDS, type GuardName } from '@concordat/local-swarm';
import { type Genesis } from '@concordat/protocol';
import {
  keepOutOfGit,
  OPERATOR_KEY,
  placeIn,
  readGenesisFile,
  readJson,
  readText,
  usageError,
} from '@concordat/tooling';
import { z } from 'zod';
import { ClientStore } from '../clients/client-store';
import { Files, jsonText } from '../files';
import { ipAddress, parsed, type Party, partyName, port, readPublicFile } from './public-file';

/** A party's private settings. The other parties need none of them. */
export const partySettings = z.strictObject({
  name: partyName,
  listen: ipAddress,
  nats_port: port,
  http_port: port,
  guards_port: port.max(65_536 - GUARDS.length),
  guards: z.array(z.enum(GUARDS)),
  /** The public nkey of each client, by name. */
  clients: z.record(partyName, z.string().regex(/^U[A-Z2-7]{55}$/)),
});
export type PartySettings = z.output<typeof partySettings>;

/** A process of a party other than its NATS server. */
export type NodeService = 'member' | GuardName;

export const SETTINGS_FILE = 'party.json';
/** The name of the token and nkey with which the party's own context connects. */
export const ADMIN = 'admin';
export const LOOPBACK = '127.0.0.1';
const PUBLIC_SUFFIX = '.party.json';

const OTHER_NAMES =
  /^((.*\.)?party\.json|(genesis|context|tokens)\.json|ca\.pem|predecessor\.snapshot|admin|peers|\.lock|\.running)$/;

export const addressOf = (host: string, at: number): string => `${isIPv6(host) ? `[${host}]` : host}:${at}`;

/** Returns the name of a party's member or guard in the member table and in NATS subjects. */
export const serviceName = (party: string, service: NodeService): string =>
  service === 'member' ? party : `${party}-${service}`;

/** The directory of one party. Paths inside its files are relative, so it can move to another machine. */
export class PartyFolder {
  readonly files: Files;
  readonly clients: ClientStore;

  constructor(
    readonly dir: string,
    public settings: PartySettings,
  ) {
    this.files = Files.ownedLike(this.path(SETTINGS_FILE), dir);
    this.clients = new ClientStore(this.files, this.path('member'));
  }

  /** Throws a CliError if `concordat party init` has not completed in the directory. */
  static open(dir: string): PartyFolder {
    const file = resolve(dir, SETTINGS_FILE);
    if (!existsSync(file))
      throw usageError(
        `${file} does not exist: pass the party's directory with --dir, or create it with \`concordat party init\`.`,
      );
    const json = readJson(file, 'party settings');
    const issue = partySettings.safeParse(json).error?.issues[0];
    const folder = new PartyFolder(dir, parsed(partySettings, json, issue ? placeIn(file, issue) : file));
    folder.keepOutOfGit();
    return folder;
  }

  get name(): string {
    return this.settings.name;
  }

  get services(): readonly NodeService[] {
    return ['member', ...this.settings.guards];
  }

  /** The address at which processes on the party's own machine reach its member and its NATS server. */
  get localHost(): string {
    const { listen } = this.settings;
    return listen === '0.0.0.0' || listen === '::' ? LOOPBACK : listen;
  }

  get publicFile(): string {
    return this.path(`${this.name}${PUBLIC_SUFFIX}`);
  }

  path(...names: readonly string[]): string {
    return join(this.dir, ...names);
  }

  keepOutOfGit(): void {
    const admin = ['key.json', 'token', 'nats.nk'].map((name) => `${ADMIN}/${name}`);
    keepOutOfGit(this.dir, [OPERATOR_KEY, 'authority', 'broker', ...this.services, 'abandoned', ...admin], OTHER_NAMES);
  }

  peerFile(name: string): string {
    return this.path('peers', `${parsed(partyName, name, `the name ${name}`)}${PUBLIC_SUFFIX}`);
  }

  httpPortOf(service: NodeService): number {
    return service === 'member' ? this.settings.http_port : this.settings.guards_port + GUARDS.indexOf(service);
  }

  memberUrl(host = this.localHost): string {
    return `https://${addressOf(host, this.settings.http_port)}`;
  }

  /** Returns the token of the party's own context, unless it is kept on another machine. */
  adminToken(): string | undefined {
    const file = this.path(ADMIN, 'token');
    return existsSync(file) ? readText(file, 'token').trim() : undefined;
  }

  save(settings: PartySettings): void {
    this.files.keep(this.path(SETTINGS_FILE), jsonText(settings));
    this.settings = settings;
  }

  own(): Party {
    return readPublicFile(this.publicFile).party;
  }

  /** Returns the other parties whose NATS servers this party exchanges messages with. */
  peers(): Party[] {
    const names = existsSync(this.path('peers')) ? readdirSync(this.path('peers')).sort() : [];
    return names
      .filter((name) => name.endsWith(PUBLIC_SUFFIX))
      .map((name) => readPublicFile(this.path('peers', name)).party);
  }

  /** Throws a CliError if the party belongs to no swarm yet. */
  genesis(): Genesis {
    if (existsSync(this.path('genesis.json'))) return readGenesisFile(this.path('genesis.json'));
    throw usageError(`${this.name} has no genesis yet: run \`concordat party found\` with all parties' public files.`);
  }
}
