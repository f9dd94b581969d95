const { jestProject } = require('../../../jest.preset.cjs');

module.exports = jestProject('sandbox', __dirname);
