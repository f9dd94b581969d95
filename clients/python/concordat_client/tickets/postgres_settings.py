"""The statements that undo an effect's changes to the settings of a PostgreSQL connection."""

from __future__ import annotations

# The settings on which the store's statements depend, in this transaction or in later ones on the same connection.
# Setting `session_authorization` resets `role`, so it comes first.
SETTINGS = (
    "session_authorization,role,search_path,client_encoding,synchronous_commit,row_security,"
    "default_transaction_read_only,default_transaction_isolation,"
    "statement_timeout,lock_timeout,transaction_timeout,idle_in_transaction_session_timeout,idle_session_timeout"
)
# Reads the settings as hexadecimal JSON, which is the same in every client encoding.
SAVE = f"""SELECT encode(convert_to(json_object_agg(name, current_setting(name, true))::text, 'UTF8'), 'hex')
    FROM unnest('{{{SETTINGS}}}'::text[]) AS name"""
# Deferred triggers belong to the effect, so they fire first, and as in a commit without a timeout. `remote_apply` is
# kept because it is the strongest value of `synchronous_commit`.
RESTORE = """SET statement_timeout = 0; SET CONSTRAINTS ALL IMMEDIATE;
    SELECT set_config(key, value, false) FROM json_each_text(convert_from(decode('{saved}', 'hex'), 'UTF8')::json)
    WHERE current_setting(key, true) NOT IN (value, 'remote_apply')"""
