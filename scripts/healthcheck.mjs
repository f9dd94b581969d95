// The container health check. Exits with 0 if the service in this container reports that it is ready.
import { createRequire } from 'node:module';
import { givenSetting } from './given.mjs';

const scheme = givenSetting('HTTP_TLS_CERT_FILE') ? 'https' : 'http';
// This runs every few seconds in each container. An import would also load the module's WebSocket client.
const { get } = createRequire(import.meta.url)(`node:${scheme}`);
// Skip TLS verification: the request goes to this container, whose certificate may not list 127.0.0.1.
// With NODE_USE_ENV_PROXY, the default agent would send the request to a proxy.
const options = { agent: false, rejectUnauthorized: false, timeout: 5_000 };
const request = get(`${scheme}://127.0.0.1:${givenSetting('HTTP_PORT')}/readyz`, options, (answer) => {
  answer.pipe(process.stdout);
  answer.on('end', () => process.exit(answer.statusCode === 200 ? 0 : 1));
});
request.on('timeout', () => request.destroy(new Error('the request timed out')));
request.on('error', ({ message }) => {
  process.stderr.write(`${message}\n`);
  process.exit(1);
});
