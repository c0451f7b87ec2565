"""Lowering of the transition relation: actions, deliveries, message losses and faults."""
