// Preload with `node --require`. Logs the major version, time zone and locale that the process really uses.
const { timeZone, locale } = new Intl.DateTimeFormat().resolvedOptions();

process.stdout.write(`runtime ${parseInt(process.versions.node)} ${timeZone} ${locale}\n`);
