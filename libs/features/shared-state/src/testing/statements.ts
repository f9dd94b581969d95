import { toBase64Url, ZERO_DIGEST } from '@concordat/protocol';
import type { ReadQuestion } from '../reads/question';
import type { OwnStatement } from '../reads/read-round';
import { statementBytes, statementContent } from '../reads/statement';
import { basisOf, signatureOf } from './bench';

export const BASIS = basisOf();
export const QUESTION: ReadQuestion = { nonce: ZERO_DIGEST, reads: [{ op: 'get', key: 'a' }] };
export const ABSENT: readonly object[] = [{ entry: null }];

/** Returns the statement of the member `node` that a question has had some results from `since` to `revision`. */
export function stated(
  node: string,
  revision: number,
  { since = 0, results = ABSENT, question = QUESTION, basis = BASIS } = {},
): OwnStatement {
  const evaluations = [{ results, since }];
  const content = statementContent(basis.hash, [question], revision, evaluations);
  const signature = toBase64Url(signatureOf(node, statementBytes(basis, content)));
  return { statement: { ...content, node_id: node, signature }, evaluations };
}
