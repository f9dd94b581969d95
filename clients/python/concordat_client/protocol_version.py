"""The protocols that this client knows, and the first protocol of each feature (specification 7.10)."""

from __future__ import annotations

from typing import Literal

# features: written by npm run generate
PROTOCOL_VERSION = 7
OLDEST_SERVED_PROTOCOL = 6
NewFeature = Literal[
    "kept_shared_keys",
    "remembered_keys",
    "required_costs",
]
_NEW_FEATURES: dict[NewFeature, int] = {
    "kept_shared_keys": 7,
    "remembered_keys": 7,
    "required_costs": 7,
}
PastFeature = Literal[
    "fast_path",
    "stable_tool_keys",
]
_PAST_FEATURES: dict[PastFeature, int] = {
    "fast_path": 2,
    "stable_tool_keys": 4,
}
# end of features


def is_served(protocol: int) -> bool:
    """Returns whether this client makes calls under a protocol. It verifies the epochs of all protocols."""
    return protocol >= OLDEST_SERVED_PROTOCOL


def supports(protocol: int | None, feature: NewFeature) -> bool:
    """Returns whether a served protocol is known to have a feature. A client without a genesis knows no protocol."""
    return protocol is not None and protocol >= _NEW_FEATURES[feature]


def had_feature(protocol: int, feature: PastFeature) -> bool:
    """Returns whether the protocol of a stored epoch or ticket had a feature that all served protocols have."""
    return protocol >= _PAST_FEATURES[feature]
