"""A replica joins a view change before it has recovered its log, so the new view lacks an operation.

UWSysLab/tapir, issue 15.
"""

from __future__ import annotations

from quorate.models.viewstamped.viewstamped import Replica, Status


class ChangesViewWhileRecovering(Replica):
    """A replica that joins any later view, even during recovery."""

    def joins(self, view: int) -> bool:
        return view > self.view or (view == self.view and self.status is Status.VIEW_CHANGE)
