// Runs the built member, and lets the benchmark change three of its classes. The member itself contains no attack code.
const { readFileSync } = require('node:fs');
const Module = require('node:module');
const { dirname, resolve } = require('node:path');

const filename = resolve(__dirname, '../../../../dist/apps/consensus-node/main.cjs');
const member = Object.assign(new Module(filename), { filename, paths: Module._nodeModulePaths(dirname(filename)) });
member._compile(`${readFileSync(filename, 'utf8')}\nmodule.exports = { LeaderPace, Pool, Terms };`, filename);
const { batches, endsTerms, findsLeadersSlow } = JSON.parse(process.env.BENCH_FAULTS);
if (batches) require(process.env.BENCH_BUNDLE).corruptBatches(member.exports.Pool, batches);
if (endsTerms) require(process.env.BENCH_BUNDLE).endTerms(member.exports.Terms);
if (findsLeadersSlow) Object.defineProperty(member.exports.LeaderPace.prototype, 'isSlow', { get: () => true });
