import { EPOCH_AGE_MAX, httpAddress } from '@concordat/client/internal';
import { brokerAddresses } from '@concordat/nats';
import { fromBase64Url, isId, JsonText, parseProposalId } from '@concordat/protocol';
import { InvalidArgumentError, Option } from 'commander';

/** Returns a parser for an integer option from `min` to `max`. */
export const integer =
  (min: number, max: number) =>
  (text: string): number => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < min || value > max) {
      throw new InvalidArgumentError(`It must be a whole number from ${min} to ${max}.`);
    }
    return value;
  };

/** Creates the `--max-epoch-age` option, which limits the length of an accepted epoch chain. */
export const maxEpochAgeOption = (): Option =>
  new Option('--max-epoch-age <epochs>', 'maximum number of epochs after the genesis to accept')
    .argParser(integer(0, 1_000_000))
    .default(EPOCH_AGE_MAX);

/** Returns a parser for a positive number option that is at most `max`. */
export const positive =
  (max: number) =>
  (text: string): number => {
    const value = Number(text);
    if (!/^\d+(\.\d+)?$/.test(text) || value <= 0 || value > max) {
      throw new InvalidArgumentError(`It must be a number above 0, at most ${max}.`);
    }
    return value;
  };

/** Parses a name that becomes part of a NATS subject. */
export function subjectToken(text: string): string {
  if (!isId(text)) throw new InvalidArgumentError('It must be 1 to 63 characters from A-Z a-z 0-9 _ -.');
  return text;
}

/** Parses a proposal id. A ballot has the id of the proposal that opened it. */
export function proposalIdText(text: string): string {
  if (parseProposalId(text) === undefined)
    throw new InvalidArgumentError('It must be a proposal id: <node>:<view>:<n>, or <client>:<nonce>.');
  return text;
}

/** Parses an HTTP address. */
export function httpUrl(text: string): string {
  const address = httpAddress(text);
  if (address !== undefined) return address;
  throw new InvalidArgumentError('It must be an address such as http://127.0.0.1:8002.');
}

/** Parses a comma-separated list of NATS addresses. */
export function natsUrl(text: string): string {
  const broker = brokerAddresses(text);
  if ('fault' in broker) throw new InvalidArgumentError(`It ${broker.fault}.`);
  return broker.url;
}

/** Interprets a command-line value. Valid JSON is kept exactly as written; any other text becomes a string. */
export function jsonOrText(text: string): unknown {
  try {
    JSON.parse(text);
    return new JsonText(text.trim());
  } catch {
    return text;
  }
}

/** Returns a parser for a repeatable option. The first value replaces the default list instead of extending it. */
export function names(
  parse: (text: string) => string,
): (text: string, earlier: readonly string[]) => readonly string[] {
  let isGiven = false;
  return (text, earlier) => {
    const parsed = parse(text);
    const others = isGiven ? earlier : [];
    isGiven = true;
    return [...others, parsed];
  };
}

/** Parses a host name or IP address. */
export function hostName(text: string): string {
  if (!/^(\*\.)?[A-Za-z0-9]([A-Za-z0-9.:-]{0,251}[A-Za-z0-9])?$/.test(text))
    throw new InvalidArgumentError('It must be a host name or an address.');
  return text;
}

/** Collects the values of a flag that can be repeated. */
export const repeated = (text: string, earlier: readonly string[] = []): readonly string[] => [...earlier, text];

export function publicKeyArgument(text: string): Uint8Array {
  try {
    return fromBase64Url(text);
  } catch {
    throw new InvalidArgumentError('The public key must be base64url.');
  }
}
