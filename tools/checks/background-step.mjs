// The process that `runSteps` forks for a background step. The step's commands inherit its priority.
import { constants, setPriority } from 'node:os';
import { runStep } from './run-step.mjs';

setPriority(constants.priority.PRIORITY_LOW);
process.send?.(runStep(JSON.parse(process.argv[2] ?? ''), process.cwd(), process.env));
