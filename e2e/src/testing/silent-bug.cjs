// Preloaded into a member, this stands for a build with a bug that throws nothing. The member stores MISREAD_VALUE
// instead of the value of a put to the key "touchy".
const { parse } = JSON;
JSON.parse = (/** @type {Parameters<typeof parse>} */ ...input) => {
  const value = parse(...input);
  const misread = process.env['MISREAD_VALUE'];
  return misread && value?.op === 'put' && value.key === 'touchy' ? { ...value, value: misread } : value;
};
