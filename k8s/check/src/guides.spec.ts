import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';

// The acceptance test runs these blocks, and stops at the first failure. A user's shell does so only after `&&`.

const DESTRUCTIVE = /delete (secret|pvc)|concordat setup provision OPTIONS|rm -r|--no-deps/;

it.each([
  ['k8s/concordat/README.md', 8],
  ['docs/operating/docker.md', 4],
])('each block of %s that can destroy keys or data stops at its first failure', (path, count) => {
  const page = readFileSync(resolve(__dirname, '../../..', path), 'utf8');
  const blocks = [...page.matchAll(/```bash\n([^`]+)\n```/g)]
    .map(([, block = '']) => block)
    .filter((block) => DESTRUCTIVE.test(block));
  expect(blocks).toHaveLength(count);
  const unchained = blocks.flatMap((block) => block.split('\n').slice(0, -1)).filter((line) => !/(&&|\\)$/.test(line));
  expect(unchained).toEqual([]);
});

it("the chart's notes remove keys only after the members run and the export has succeeded", () => {
  const notes = readFileSync(resolve(__dirname, '../../concordat/templates/NOTES.txt'), 'utf8');
  const block = notes.split('\n\n').find((each) => DESTRUCTIVE.test(each));
  expect(block?.split('\n')).toEqual([
    expect.stringMatching(/rollout status statefulset.* &&$/),
    expect.stringMatching(/setup secrets take .* &&$/),
    expect.stringMatching(/delete secret .* &&$/),
    expect.stringMatching(/--omit-offline-keys \| kubectl .* replace -f -$/),
  ]);
});
