import { HttpApi } from '../http-api';

/** Address that the orchestrator of a local swarm listens on when nothing else is said. */
export const DEFAULT_ORCHESTRATOR = 'http://127.0.0.1:8100';

/** An orchestrator's REST interface. Every method rejects with a CliError. */
export class OrchestratorApi extends HttpApi {
  protected override readonly option = '--orchestrator';
}
