import { HttpApi } from '../http-api';

/** An orchestrator's REST interface. Every method rejects with a CliError. */
export class OrchestratorApi extends HttpApi {
  protected override readonly option = '--orchestrator';
}
