"""The published rule: no vote surrounds an earlier one."""

from __future__ import annotations

from quorate.models.language import Cluster, cluster

from .casper_surround_vote import Casper, Height, Validator


class FixedValidator(Validator):
    def may_vote_from(self, source: Height) -> bool:
        return source >= self.last_source


class Fixed(Casper):
    validators: Cluster[FixedValidator] = cluster(4)
