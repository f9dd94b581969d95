"""Finds an action's ticket, and runs the action once (docs/actions.md). TypeScript has the same rules."""
