"""Executions that a test spells out step by step. Processes are given by their rank in the only cluster."""

from quorate.checker.semantics import Envelope, Kind, Outcome, PropertyEvaluator, Step, System


class Script:
    def __init__(self, protocol, faulty=()):
        self.system = System(protocol)
        self.refs = self.system.refs
        wanted = {self.refs[rank] for rank in faulty}
        self.state = next(outcome.state for step, outcome in self.system.attempts(None) if step.faulty == wanted)

    def act(self, ranks, name, *arguments):
        """Let each process take an action."""
        for rank in ranks:
            self._take(Step(Kind.ACTION, name, self.refs[rank], arguments))

    def deliver(self, ranks, message, sender):
        """Let each process receive a message."""
        for rank in ranks:
            envelope = Envelope(self.refs[sender], self.refs[rank], message)
            steps = [step for step, _ in self.system.attempts(self.state) if step.envelope == envelope]
            if not steps:
                raise Blocked(envelope)
            self._take(steps[0])

    def _take(self, step):
        outcome = self.system.take(self.state, step)
        if not isinstance(outcome, Outcome):
            raise Blocked(step)
        self.state = outcome.state

    def view(self):
        """Return the protocol in the current state."""
        return self.system.filled_view(self.state).protocol

    def broken(self):
        """Return the names of the invariants that the current state violates."""
        return [found.name for found in PropertyEvaluator(self.system).of_state(self.state)]


class Blocked(Exception):
    """A step of a script is not enabled."""
