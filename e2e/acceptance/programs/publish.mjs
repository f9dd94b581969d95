// `node publish.mjs FILE URL [NKEY CA]` publishes the messages in a JSON file, which are pairs of a subject and base64.
import { readFileSync } from 'node:fs';
import { connect } from '@nats-io/transport-node';
import { brokerLogin } from './broker-login.mjs';

const [file, ...broker] = process.argv.slice(2);
const connection = await connect(brokerLogin(...broker));
for (const [subject, data] of JSON.parse(readFileSync(file, 'utf8')))
  connection.publish(subject, Buffer.from(data, 'base64'));
await connection.drain();
