"""A tool for CrewAI and LangGraph that pays only with a ticket, and at most once.

The tests run it against a real swarm, with mocks of both frameworks. It has also been run with LangGraph 1.1.3, but
never with CrewAI itself.

`agent` is a concordat_client.Swarm. `execute(ticket_id, payment)` calls the executor, which holds the credential and
runs the payment under `with_ticket`. In production, the executor and the agent are separate processes. If one
process may be both, use `concordat_client.langgraph` instead.
"""

from concordat_client import StateError


def pay_with_ticket(agent, execute, wait=25):
    def pay(invoice: int, amount: int) -> str:
        """Pays an invoice once it is approved. The amount is in cents. Calling it again is safe."""
        payment = {"invoice": invoice, "amount": amount}
        try:
            # The ticket key depends only on the invoice, so a model that repeats the call gets the same ticket.
            ticket = agent.tickets.await_approval("pay", f"invoice-{invoice}", payment, cost_max=amount, wait=wait)
            return f"Paid: {execute(ticket['id'], payment)}"
        except StateError as error:
            if error.code == "STILL_WAITING":
                return f"Ticket {error.ticket['id']} waits for votes. Call again later."
            return str(error)

    return pay


def crewai_tool(pay):
    """Wraps the function as a CrewAI tool: Agent(tools=[crewai_tool(pay)])."""
    from crewai.tools import tool

    paying = tool("pay")(pay)
    # Disable the cache, or CrewAI would keep returning the first "waits for votes" response.
    paying.cache_function = lambda _arguments, _result: False
    return paying


def langgraph_node(pay):
    """Wraps the function as a LangGraph node: graph.add_node("tools", langgraph_node(pay))."""
    from langgraph.prebuilt import ToolNode

    return ToolNode([pay])
