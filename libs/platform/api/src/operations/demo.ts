import { z } from 'zod';
import { duration, named, text, texts, whole, yesNo } from '../answer-fields';
import { topic } from '../operation';
import { fields, integer, oneOf } from '../request-fields';

/**
 * The behaviours of the Byzantine members in the demonstration: all of them collude, or each follows one of the
 * simulator's strategies.
 */
const STRATEGIES = [
  'colluding',
  'equivocating-leader',
  'silent',
  'double-voter',
  'noise',
  'new-view-liar',
  'withholding-leader',
  'view-rusher',
  'false-status',
  'censor',
  'slow-leader',
  'bad-supplier',
  'hoarder',
  'selective',
  'lonely-new-view',
] as const;
const AGENTS_MAX = 100;

const scenario = fields({
  num_agents: integer(4, AGENTS_MAX).default(7),
  byzantine_count: integer(0, AGENTS_MAX - 1).default(2),
  strategy: oneOf(STRATEGIES).default('colluding'),
  seed: integer(0, 2 ** 32 - 1).optional(),
}).refine(({ num_agents: all, byzantine_count: liars }) => liars < all, {
  path: ['byzantine_count'],
  error: 'must be less than num_agents, so that at least one member is honest',
});

const virtual = duration.describe('Simulated time, in milliseconds.');
const liars = texts.describe('The members against which this member has evidence.');
const run = z.object({
  scenario: z.object({ num_agents: whole, byzantine_count: whole, can_tolerate: whole }),
  consensus_reached: yesNo.describe('True if every honest member decided every proposal, and all decisions match.'),
  results_by_node: z.record(text, z.object({ decided: yesNo, duration_ms: virtual, byzantine_detected: liars })),
  analysis: z.object({ agreement: yesNo, total_decisions: whole, avg_latency_ms: virtual }),
  seed: whole.describe('Pass this seed to reproduce the run.'),
  strategy: text,
});

export const DEMO = topic('Demonstration', ['member'], {
  run_demo: {
    summary: 'Runs a simulated swarm in which some members are Byzantine, and returns what each member decided.',
    role: 'reader',
    http: 'GET /api/v1/demo/multi-agent',
    request: scenario,
    example: { num_agents: 4, byzantine_count: 1 },
    answer: named('Demonstration', run),
    errors: ['DEMO_BUSY', 'DEMO_FAILED'],
    waits: true,
  },
});
