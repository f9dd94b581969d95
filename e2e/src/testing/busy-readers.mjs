// `node busy-readers.mjs READERS DURATION_MS URL...` requests the URLs continuously, and prints each distinct pair of
// status and `Retry-After` on one line. If the variable BODY is set, it posts that JSON text.
const [readers, durationMs, ...urls] = process.argv.slice(2);
const endMs = performance.now() + Number(durationMs);
const body = process.env['BODY'];
const request = body === undefined ? {} : { method: 'POST', headers: { 'content-type': 'application/json' }, body };
const outcomes = new Set();
await Promise.all(
  Array.from({ length: Number(readers) }, async (_, index) => {
    while (performance.now() < endMs) {
      const response = await fetch(String(urls[index % urls.length]), request);
      await response.arrayBuffer();
      outcomes.add(`${response.status} ${response.headers.get('retry-after')}`);
    }
  }),
);
process.stdout.write([...outcomes].join('\n'));
