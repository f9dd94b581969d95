import { type Server } from 'node:http';
import { type AccessPolicy, webSocketCaller } from '@concordat/service';
import { BODY_BYTES_MAX } from '../api/http-options';
import { NodeApi } from '../api/node-api';
import { leaving } from '../api/refusals';
import { RelayApi } from '../api/relay-api';
import { scheduled } from '../api/scheduled';
import { stateHandlers } from '../api/state-handlers';
import { checkServed } from '../api/served-calls';
import { type MemberPort } from '../member/member-port';
import { LiveServer, type LiveServerOptions } from './live-server';
import { stateCalls } from './state-calls';

/** The options of serveLive. */
export interface ServeLiveOptions {
  readonly member: MemberPort;
  readonly accessPolicy: Pick<AccessPolicy, 'access' | 'approverPort' | 'originCheck' | 'requestsPerSecond'>;
  readonly logger: LiveServerOptions['logger'];
  readonly onFatal: LiveServerOptions['onFatal'];
}

/** Serves WebSockets on the port of the HTTP API. Returns a function that stops serving them. */
export function serveLive(http: Server, { member, accessPolicy, logger, onFatal }: ServeLiveOptions): () => void {
  const [api, relay] = [new NodeApi(member), new RelayApi(member)];
  const server = new LiveServer({
    ...{ member, api, relay, logger, onFatal, frameBytesMax: BODY_BYTES_MAX },
    calls: stateCalls(scheduled(member, stateHandlers(member, api))),
    admit: (request) => {
      checkServed(member);
      if (member.isLeaving) throw leaving();
      return webSocketCaller(accessPolicy, { role: 'reader', restricted: 'filtered' }, request);
    },
    requestsPerSecond: accessPolicy.requestsPerSecond,
  });
  server.listen(http);
  return () => server.stop();
}
