"""Random walks, which are steered towards rare events.

Uniform walks would spend nearly all their steps on deliveries. So each walk gives each action a random weight
(Holzmann, Joshi and Groce, Swarm Verification Techniques, 2011). In a default check, steps that run a candidate change
get more. `kernels/steering.py` continues the walks that showed something rare, and `cells.py` has most of the odds.

The long walks of a default check add one of these styles:

- *Phases* aim at a deposed leader or a late reply. Some processes sleep for a while, and a message stays in flight
  while it would have no effect.
- *New values* tell apart two ways to overwrite a log (`kernels/novelty.py`).
- *Rounds* suit a coordinator that waits for many replies, and *gradual rounds* aim at a fork (`kernels/rounds.py`).

The reference engine's walks use the same weights, check every successor and are not steered.
"""
