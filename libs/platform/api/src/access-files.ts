// The contract between the services and the commands that change their access files.

/** A change to `API_TOKENS_FILE` or in `CLIENT_CHANGES_DIR` applies to every call that starts this much later. */
export const ACCESS_RELOAD_MS = 100;
/** Matches the name of a file in `CLIENT_CHANGES_DIR` that waits to be ordered. It contains `{"request"}`. */
export const CLIENT_CHANGE_FILE = /^(\d+)\.json$/;
/** Matches the name of a change that the swarm has refused. It contains `{"request", "error": {"code", "message"}}`. */
export const REFUSED_CHANGE_FILE = /^(\d+)\.refused$/;
