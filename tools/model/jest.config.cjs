const { jestProject } = require('../../jest.preset.cjs');

module.exports = jestProject('model', __dirname);
