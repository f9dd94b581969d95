// Runs the built member, and passes its request pool to the benchmark. The member itself contains no attack code.
const { readFileSync } = require('node:fs');
const Module = require('node:module');
const { dirname, resolve } = require('node:path');

const filename = resolve(__dirname, '../../../../dist/apps/consensus-node/main.cjs');
const member = Object.assign(new Module(filename), { filename, paths: Module._nodeModulePaths(dirname(filename)) });
member._compile(`${readFileSync(filename, 'utf8')}\nmodule.exports = Pool;`, filename);
require(process.env.BENCH_BUNDLE).corruptBatches(member.exports, JSON.parse(process.env.BENCH_BATCHES));
