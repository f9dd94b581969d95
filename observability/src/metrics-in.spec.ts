import { metricsIn } from './metrics-in';

it.each([
  ['up == 0', ['up']],
  ['up{service="consensus-node", node=~"a|b"} == 0', ['up']],
  ['sum by (swarm, le) (rate(a_bucket{x="b_c"}[$__rate_interval])) / 1000', ['a']],
  ['max by (swarm) (a) > 0 and on (swarm) max(b:c:d) == 1 or vector(0)', ['a', 'b:c:d']],
  ['a_sum / clamp_min(a_count, 1) + on (x) group_left () b_total', ['a', 'b_total']],
])('metricsIn extracts the metric names from the PromQL query: %s', (expr, names) =>
  expect([...metricsIn(expr)]).toEqual(names),
);
