/** A whole number from the environment. Throws an Error that names the variable for anything else. */
export function numberFrom(name: string, otherwise: number): number {
  const text = process.env[name] ?? String(otherwise);
  if (!/^\d{1,15}$/.test(text)) throw new Error(`${name} must be a whole number, and is '${text}'`);
  return Number(text);
}
