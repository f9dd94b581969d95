const { jestProject } = require('../../jest.preset.cjs');

module.exports = jestProject('test-kit', __dirname);
