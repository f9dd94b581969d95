import { inspect } from 'node:util';
import { tool } from '@openai/agents-core'; // `tool` is also exported by '@openai/agents'.

/**
 * Returns a tool for OpenAI Agents that acts only with a ticket. `ask(input)` returns the ticket's `kind`, `key` and
 * `costMax`. `execute(id, input)` calls the executor's `withTicket` function.
 *
 * Use this file if the executor is a separate process. Otherwise, import `@concordat/client/openai-agents`.
 */
export function ticketed(swarm, { name, description, schema, ask }, execute) {
  async function run(input, _context, { signal } = {}) {
    let ticket;
    try {
      ticket = await swarm.tickets.awaitApproval({ ...ask(input), arguments: input }, { waitMs: 25_000, signal });
    } catch (error) {
      if (error.code === 'STILL_WAITING')
        return `Ticket ${error.ticket.id} waits for votes. Repeat this call to keep waiting.`;
      if (error.code === 'REJECTED') return `Ticket ${error.ticket.id} is ${error.ticket.state}: ${error.message}`;
      throw error;
    }
    const { result = null, warning } = await execute(ticket.id, input);
    // Do not throw if the result is not JSON. The action has already happened, and an error would make the model assume
    // that it failed.
    return warning ? `Done: ${inspect(result, { depth: 8 })} (${warning})` : JSON.stringify(result);
  }
  // Pass the error's message to the model. The SDK's default error text only tells the model to try again, even if the
  // ticket was rejected.
  return tool({ name, description, parameters: schema, execute: run, errorFunction: (_, error) => error.message });
}
