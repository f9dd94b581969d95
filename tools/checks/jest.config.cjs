const { jestProject } = require('../../jest.preset.cjs');

module.exports = jestProject('checks', __dirname);
