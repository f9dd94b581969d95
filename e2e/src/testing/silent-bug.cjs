// Preloaded into a member, this stands for a build with a bug that throws nothing. The member misreads each put to the
// key MISREAD_KEY, and therefore executes it as an invalid request.
const { parse } = JSON;
JSON.parse = (/** @type {Parameters<typeof parse>} */ ...input) => {
  const value = parse(...input);
  return value?.op === 'put' && value.key === process.env['MISREAD_KEY'] ? { ...value, value: 'other' } : value;
};
