// Preload with `node --require`. Logs the time zone and locale that the process really uses.
const { timeZone, locale } = new Intl.DateTimeFormat().resolvedOptions();

process.stdout.write(`runtime ${timeZone} ${locale}\n`);
