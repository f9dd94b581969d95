import type { Check } from './checks';
import { compare, haveSameNewViews, RULES, type Comparison } from './rules';
import { runSearch, type Search, type SearchResult, type SearchTools } from './search';

const CONCURRENT_CHECKS = 2;

interface Tools extends SearchTools {
  /** Returns the TypeScript rules with the named mutant applied. */
  readonly loadMutant: (name: string) => Promise<typeof RULES>;
}

interface Finding {
  readonly passed: boolean;
  readonly text: string;
}

const formatCount = (count: number): string => count.toLocaleString('en-US');

/** Runs the checks, and prints one line for each search and each comparison. */
export async function runChecks(checks: readonly Check[], tools: Tools): Promise<{ passed: number; failed: number }> {
  const counts = { passed: 0, failed: 0 };
  const waiting = checks.values();
  const work = async (): Promise<void> => {
    for (const check of waiting) {
      const record = ({ passed, text }: Finding): void => {
        counts[passed ? 'passed' : 'failed']++;
        console.log(`${passed ? 'ok  ' : 'FAIL'} ${check.name.padEnd(26)}${text}`);
      };
      await runCheck(check, tools, record).catch((error: unknown) => record({ passed: false, text: String(error) }));
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_CHECKS }, work));
  return counts;
}

async function runCheck(check: Check, tools: Tools, record: (finding: Finding) => void): Promise<void> {
  const startedMs = performance.now();
  const result = await runSearch(check, tools, check.expected === 'verified');
  record(searchFinding(check, result, performance.now() - startedMs));
  if (result.outcome !== check.expected) return;
  for (const name of check.matches ?? []) {
    const rule = RULES[name];
    record(comparisonFinding(name, compare(rule, result.cases), 'same'));
    const mutated = (await tools.loadMutant(rule.mutant))[name];
    record(comparisonFinding(`${name} with the mutant ${rule.mutant}`, compare(mutated, result.cases), 'different'));
  }
  for (const name of check.differs ?? [])
    record(comparisonFinding(name, compare(RULES[name], result.cases), 'different'));
  if (check.confirmsLockstep === true) record(await confirmLockstep(check, result, tools));
}

function searchFinding({ bounds, expected }: Check, result: SearchResult, elapsedMs: number): Finding {
  const { outcome, states, depth, report } = result;
  const macros = Object.entries(bounds).map(([name, value]) => `${name}=${value}`);
  const figures = `${formatCount(states)} states, depth ${depth}, ${(elapsedMs / 1000).toFixed(1)} s`;
  const text = `${outcome} (${macros.join(' ')}): ${figures}`;
  const passed = outcome === expected;
  return { passed, text: passed ? text : `${text}; expected: ${expected}\n${report}` };
}

function comparisonFinding(name: string, comparison: Comparison, expected: 'same' | 'different'): Finding {
  const { compared, difference } = comparison;
  return difference === undefined
    ? { passed: expected === 'same', text: `${name} matches the model on all ${formatCount(compared)} inputs` }
    : { passed: expected === 'different', text: `${name} differs from the model in "${difference}"` };
}

async function confirmLockstep(check: Check, unreduced: SearchResult, tools: Tools): Promise<Finding> {
  const search: Search = { ...check, name: `${check.name}-reduced`, bounds: { ...check.bounds, LOCKSTEP: 1 } };
  const { outcome, states, cases } = await runSearch(search, tools, false);
  const isSame = haveSameNewViews(unreduced.cases, cases);
  return {
    passed: outcome === 'verified' && isSame,
    text: `${outcome} with LOCKSTEP: ${formatCount(states)} states, ${isSame ? 'the same' : 'different'} new-view inputs`,
  };
}
