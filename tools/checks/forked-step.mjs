// The process that `forkStep` starts. It runs one step, so that the CPU time of its children belongs to that step.
import { once } from 'node:events';
import { constants, setPriority } from 'node:os';
import { runStep } from './run-step.mjs';

/** @type {import('./types').Step[]} */
const [step] = await once(process, 'message');
if (step === undefined) throw new Error('the first message must be a step');
// The step's commands inherit the priority.
if (step.background) setPriority(constants.priority.PRIORITY_LOW);
process.send?.(runStep(step, process.cwd(), process.env), () => process.disconnect());
