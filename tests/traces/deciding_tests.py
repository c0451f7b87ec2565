"""Handlers with several tests, of which the last one does not decide, and conditions that change what they read."""

from __future__ import annotations

from quorate.models.language import Ref

from .shifting_values import Ask, Client, Reply, Server


class RefusesEarly(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        grants = True
        if self.is_busy:
            grants = False
        if self.load > 5:
            grants = False
        self.send(sender, Reply(grants))


class NeverGrants(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        grants = False
        if not self.is_busy:
            grants = True
        if self.load > 5:
            grants = False
        self.send(sender, Reply(grants))


class RefusesAnyway(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        grants = False
        if not self.is_busy:
            grants = True
        if self.is_open:
            grants = grants and self.is_open
        self.send(sender, Reply(False))


class RefusesInLoop(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        grants = True
        for item in range(2, 5):
            if item in self.queue:
                grants = False
        self.send(sender, Reply(grants))


class RefusesInBothBranches(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        if self.is_busy:
            if self.load > 5:
                self.send(sender, Reply(False))
            else:
                self.is_open = False
                self.send(sender, Reply(False))


class BindsInTest(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        grants = False
        if (spare := 9 - self.load) > 7:
            grants = spare > 0
        self.send(sender, Reply(grants))


class HasTwoReasons(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        grants = True
        if self.load > 2:
            grants = False
        if self.is_busy:
            grants = False
        if self.load > 5:
            grants = False
        self.send(sender, Reply(grants))


class ReturnsAtFirstReason(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        if self.is_busy:
            self.send(sender, Reply(False))
            return
        if self.load > 2:
            self.send(sender, Reply(False))
            return
        self.send(sender, Reply(True))


class Matches(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        if self.is_open:
            match self.load:
                case 0:
                    self.send(sender, Reply(True))
                case 2 | 3:
                    self.send(sender, Reply(False))


class RebindsInTest(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        count = self.load
        if count < 4 and (count := self.load + 2) > 4:
            self.send(sender, Reply(False))


class RebindsInAssertion(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        count = self.load
        assert count < 4 and (count := self.load + 2) < 5  # noqa: PT018  # the case under test


class BindsInAssertion(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        assert (count := self.load + 2) > 0 and count < 5  # noqa: PT018  # the case under test


class Counts(Server):
    @property
    def ticket(self) -> int:
        self.load = min(self.load + 1, 9)
        return self.load


class AnswersWithProperty(Counts):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        self.send(sender, Reply(self.ticket < 2))


class AssertsWithProperty(Counts):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        assert self.ticket < 2
