/**
 * The type of `Symbol.asyncDispose`, or `never` if the user's TypeScript `lib` does not declare it. Naming the symbol
 * directly would make our declarations fail to compile for those users.
 */
type AsyncDisposeKey = SymbolConstructor extends { readonly asyncDispose: infer Key } ? Extract<Key, symbol> : never;

/** An object that `await using` can dispose of. */
export type AsyncDisposal = Record<AsyncDisposeKey, () => Promise<void>>;

/** Returns the method that `await using` calls. In browsers without the symbol, esbuild and Babel use the fallback. */
export function disposal(dispose: () => Promise<void>): AsyncDisposal {
  const { asyncDispose = Symbol.for('Symbol.asyncDispose') } = Symbol as { readonly asyncDispose?: symbol };
  return { [asyncDispose]: dispose } as unknown as AsyncDisposal;
}

abstract class ClosedOnDisposal {
  constructor() {
    Object.assign(
      this,
      disposal(() => this.close()),
    );
  }

  abstract close(): Promise<void>;
}

/** A base class whose instances `await using` closes. A class cannot itself declare a method that may have no key. */
export const Closable = ClosedOnDisposal as unknown as new () => AsyncDisposal;
