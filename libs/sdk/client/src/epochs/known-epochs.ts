import { Epochs, type Genesis, swarmId } from '@concordat/protocol';
import { CertificateError } from '../json/json-fields';
import { must } from '../verdict';
import type { VerifierPrimitives } from '../verifier';
import { EpochCache, type EpochStore, RECORDED_EPOCHS } from './epoch-cache';
import { type AskForChanges, provenEpochs } from './epoch-chain';
import type { EpochChainJson } from './epoch-chain-format';
import { type EpochPin, pinErrorOf } from './epoch-pin';

/** The basis on which a connected client accepts epochs. */
export interface EpochTrust {
  readonly genesis: Genesis;
  readonly primitives: VerifierPrimitives;
  /** The oldest epoch whose signatures are accepted. */
  readonly pin?: EpochPin | undefined;
  /** Keeps the newest verified epoch for later clients. Without it, each client verifies all epochs. */
  readonly epochStore?: EpochStore | undefined;
}

/** Returns the oldest epoch whose keys a certificate, ballot paper or ballot record names, or Infinity. */
export function oldestEpochOf(signed: unknown): number {
  const { epoch, signed_epoch: signedEpoch } = Object(signed) as Readonly<Record<string, unknown>>;
  return Math.min(...[epoch, signedEpoch].filter((each): each is number => typeof each === 'number' && each >= 0));
}

/** The epochs that a connected client has verified. It skips those that an earlier client has verified. */
export class KnownEpochs {
  private known: Epochs;
  private readonly cache: EpochCache | undefined;
  /** The epoch to which this client may still skip, or 0. */
  private recorded: number;
  private restoring: Promise<void> | undefined;

  constructor(private readonly trust: EpochTrust) {
    const { genesis, primitives, pin, epochStore } = trust;
    const { hash } = primitives;
    this.known = new Epochs(hash, genesis.table);
    this.cache = epochStore && new EpochCache(epochStore, hash, swarmId(hash, genesis), pin);
    this.recorded = this.cache?.epoch ?? 0;
  }

  /** The epochs that are verified so far. They begin after the genesis if epochs were skipped. */
  get epochs(): Epochs {
    return this.known;
  }

  /**
   * Fetches and verifies the newer epochs of one member, and calls `onChain` after each valid response. Rejects with
   * a CertificateError if a response is invalid.
   */
  async learnFrom(ask: AskForChanges, onChain?: () => void): Promise<void> {
    if (this.maySkip) {
      const chain = await ask(this.recorded - RECORDED_EPOCHS);
      if (this.skipWith(chain)) {
        this.learn(chain);
        onChain?.();
        if ((chain as EpochChainJson).changes.length === RECORDED_EPOCHS) return;
      }
    }
    for (let after = -1; after < this.known.newest.epoch;) {
      after = this.known.newest.epoch;
      this.learn(await ask(after));
      onChain?.();
    }
    // After a restore from backups, the record belongs to an abandoned chain. A Byzantine member must not be able to
    // move the client from the current chain to that one.
    if (this.known.newest.epoch > 0) this.recorded = 0;
  }

  /**
   * Resolves with the known epochs from `epoch` or earlier on. If `epoch` was skipped, it verifies all skipped epochs,
   * and rejects with a CertificateError unless they lead to the known ones.
   */
  async since(epoch: number, ask: AskForChanges): Promise<Epochs> {
    if (epoch < (this.known.all[0]?.epoch ?? 0)) {
      this.restoring ??= this.restoreSkipped(ask).finally(() => (this.restoring = undefined));
      await this.restoring;
    }
    return this.known;
  }

  private get maySkip(): boolean {
    return this.known.newest.epoch < this.recorded;
  }

  /** Returns whether the chain begins with the recorded epochs, and these are now known. */
  private skipWith(chain: unknown): boolean {
    const recorded = this.cache?.recognize(chain);
    if (recorded === undefined) return false;
    if (this.maySkip) this.known = recorded;
    return this.known.newest.epoch >= recorded.newest.epoch;
  }

  private learn(chain: unknown): void {
    this.extend(this.known, chain);
    const { pin } = this.trust;
    const pinError = pin && pinErrorOf(this.known, pin);
    if (pinError === undefined || pinError.missing !== undefined) this.cache?.keep(this.known);
  }

  private async restoreSkipped(ask: AskForChanges): Promise<void> {
    const { genesis, primitives } = this.trust;
    const { epoch, hash } = this.known.all[0] ?? this.known.newest;
    const all = new Epochs(primitives.hash, genesis.table);
    for (let after = -1; after < all.newest.epoch && all.newest.epoch < epoch;) {
      after = all.newest.epoch;
      this.extend(all, await ask(after), epoch);
    }
    must(all.newest.hash === hash, `it does not lead to the verified epoch ${epoch}`);
    for (const change of this.known.changesAfter(epoch, Infinity)) all.add(change);
    this.known = all;
  }

  /** Verifies and adds the changes that `epochs` lacks. Responses of different members overlap. */
  private extend(epochs: Epochs, response: unknown, upTo = Infinity): void {
    const { genesis, primitives } = this.trust;
    const { epoch, table } = epochs.newest;
    const given: unknown = (response as EpochChainJson | undefined)?.changes;
    if (!Array.isArray(given)) throw new CertificateError('epochs.changes must be a list');
    const isKnown = (change: { readonly table?: { readonly epoch?: unknown } } | null): boolean =>
      typeof change?.table?.epoch === 'number' && change.table.epoch <= epoch;
    const changes = (given as object[]).filter((change) => !isKnown(change)).slice(0, upTo - epoch);
    const proven = provenEpochs(genesis, primitives, {
      chain: { ...(response as object), changes },
      trustedTable: table,
    });
    for (const change of proven.changesAfter(epoch, Infinity)) epochs.add(change);
  }
}
