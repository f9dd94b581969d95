"""Approval for the tools of LangGraph and LangChain. This module needs the package `langgraph`.

tools = [
    require_approval(pay, kind="pay", key=lambda invoice, **_: f"invoice-{invoice}", cost=lambda cents, **_: cents)
]
...
while wait_for_votes(result, tools):
    result = graph.invoke(None, config)
"""

from .tool import require_approval
from .votes import async_wait_for_votes, wait_for_votes

__all__ = ["async_wait_for_votes", "require_approval", "wait_for_votes"]
