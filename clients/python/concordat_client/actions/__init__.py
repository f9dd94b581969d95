"""The one loop that requests, waits for and runs tickets (docs/actions.md). TypeScript has the same rules."""
