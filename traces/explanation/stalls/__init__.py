"""Explanation of a stuck state: the attempt that gets furthest, and the test that stops it.

    @action
    def read(self):
        require(self.delivered < self.known_tail)   # the cause
        self.delivered += 1

    @action
    def finish(self):
        require(self.delivered == self.end)         # only waits for `read`
        self.is_done = True

Most tests that fail in a stall are harmless, as a guard that waits for its turn is. `slicing` goes back from the fields
that the goal reads to the steps that can matter. `experiments` removes one of their tests at a time, and searches for
the goal again. Here either removal helps. Without the first guard, the second passes by itself, so `causes` names the
first.

The experiments run on systems of their own, with the copies of the model's functions that `probing` compiles. They
cannot affect a verdict.
"""
