const { jestProject } = require('../../../jest.preset.cjs');

module.exports = jestProject('recovery', __dirname);
