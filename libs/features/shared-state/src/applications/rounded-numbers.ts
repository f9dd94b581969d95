import { findRoundedNumber } from '@concordat/protocol';

const SHOWN_DIGITS_MAX = 40;

/**
 * Returns the end of a sentence about valid JSON text, if an application would receive one of its numbers rounded.
 * Clients and gateways check this before they sign, because version 1 of the sandbox accepts such input.
 */
export function roundedNumberProblem(json: string): string | undefined {
  const number = findRoundedNumber(json);
  if (number === undefined) return undefined;
  const shown = number.length > SHOWN_DIGITS_MAX ? `${number.slice(0, SHOWN_DIGITS_MAX)}...` : number;
  return `contains the number ${shown}, which JavaScript would round: pass it as a string`;
}
