import { asciiBytes, concatBytes } from '@concordat/protocol';
import { ristrettoGroup as group } from '@concordat/threshold';
import { checkChoices } from '../check-choice';
import { encryptBits, encryptChoice } from '../encrypt-choice';
import { filled } from '../testing/ballot';
import { rerandomised, simulatedChoice, weakForgery } from '../testing/forgeries';

const key = group.scale(group.base, 77777n);
const context = asciiBytes('lunch on friday');
const statement = { key, context };
const check = (bytes: Uint8Array, choices = 2) => checkChoices(key, choices, [{ context, bytes }])[0]!;
const yes = encryptChoice(statement, 2, 1, filled(9));

describe('verification of forged encrypted votes', () => {
  it('rejects a proof whose challenge hash omits the ciphertexts', () => {
    const { bytes, value } = weakForgery(statement);
    expect(value > 1n).toBe(true);
    expect(check(bytes)).toMatchObject({ code: 'bad_choice' });
  });

  it('rejects a vote that counts 2 for one choice and -1 for the other, with a simulated zero-knowledge proof', () => {
    expect(check(simulatedChoice(statement, [2n, -1n]))).toMatchObject({ code: 'bad_choice' });
  });

  it("rejects a re-randomised copy of another voter's vote", () => {
    expect(check(rerandomised(statement, yes, 2))).toMatchObject({ code: 'bad_choice' });
  });

  it.each([
    ['none', [false, false, false]],
    ['two', [true, false, true]],
  ])('rejects a vote that selects %s of the choices', (_, isSet) => {
    expect(check(encryptBits(statement, isSet, filled(4)), 3)).toMatchObject({ code: 'bad_sum' });
  });

  it('rejects a vote whose choices were swapped', () => {
    const part = (from: number, count: number): Uint8Array => yes.slice(from, from + count);
    const [head, points, rest] = [2, 2 + 128, 2 + 128 + 256];
    const scalars = rest + 64;
    const swapped = concatBytes(
      ...[part(0, head), part(head + 64, 64), part(head, 64), part(points + 128, 128), part(points, 128)],
      ...[part(rest, 64), part(scalars + 96, 96), part(scalars, 96), part(scalars + 192, 32)],
    );
    expect(swapped).toHaveLength(yes.length);
    expect(check(swapped)).toMatchObject({ code: 'bad_choice' });
  });

  it('rejects two invalid proofs whose errors cancel out in batch verification', () => {
    const off = (by: number): Uint8Array => yes.with(-1, yes.at(-1)! + by);
    const claims = [1, -1].map((by) => ({ context, bytes: off(by) }));
    expect(checkChoices(key, 2, claims)).toMatchObject([{ code: 'bad_sum' }, { code: 'bad_sum' }]);
  });
});
