// Runs the built member, and passes two of its classes to the benchmark. The member itself contains no attack code.
const { readFileSync } = require('node:fs');
const Module = require('node:module');
const { dirname, resolve } = require('node:path');

const filename = resolve(__dirname, '../../../../dist/apps/consensus-node/main.cjs');
const member = Object.assign(new Module(filename), { filename, paths: Module._nodeModulePaths(dirname(filename)) });
member._compile(`${readFileSync(filename, 'utf8')}\nmodule.exports = { Pool, Terms };`, filename);
const { corruptBatches, endTerms } = require(process.env.BENCH_BUNDLE);
const { batches, endsTerms } = JSON.parse(process.env.BENCH_FAULTS);
if (batches) corruptBatches(member.exports.Pool, batches);
if (endsTerms) endTerms(member.exports.Terms);
