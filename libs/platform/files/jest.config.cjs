const { jestProject } = require('../../../jest.preset.cjs');

module.exports = jestProject('files', __dirname);
